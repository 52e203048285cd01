#include "client/consumer/consumer_options.h"

#include "client/base/option_check.h"

namespace conclave::client {

absl::Status CheckOptions(const ConsumerOptions& options) {
  return OptionCheck()
      .Bootstrap(options.bootstrap)
      .Require(options.reset != ResetPolicy::kByDuration || options.reset_duration > Duration(),
               "reset_duration", "be greater than 0 with ResetPolicy::kByDuration")
      .Range("fetch_bytes", options.fetch_bytes, 1, INT32_MAX)
      .Range("partition_fetch_bytes", options.partition_fetch_bytes, 1, INT32_MAX)
      .Range("prefetch_bytes", options.prefetch_bytes, 1, SIZE_MAX)
      .NotNegative("unknown_topic_timeout", options.unknown_topic_timeout)
      .NotNegative("final_error_timeout", options.final_error_timeout)
      .Positive("metadata_max_age", options.metadata_max_age)
      .status();
}

}  // namespace conclave::client
