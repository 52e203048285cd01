#ifndef CONCLAVE_TOOLS_REDRIVE_REDRIVE_H_
#define CONCLAVE_TOOLS_REDRIVE_REDRIVE_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/data_session.h"
#include "tools/redrive/dead_letter.h"
#include "tools/redrive/dead_letter_log.h"
#include "tools/redrive/range_reader.h"
#include "tools/redrive/redrive_policy.h"

namespace conclave::tools {

// Sends the dead letters of a share group back to their partitions, at least once. Not thread-safe.
class Redrive {
 public:
  using Options = RedrivePolicy::Options;
  using Counts = RedrivePolicy::Counts;

  // All references must outlive this object. `timeout` limits each request.
  Redrive(const Options& options, AdminSession& admin, Duration timeout,
          std::function<bool()> should_stop);

  // Processes the dead letters that exist when the call starts. Stops early if `should_stop`
  // returns true, or at the first error. Call it once.
  absl::Status Run();
  const Counts& counts() const { return policy_.counts(); }

 private:
  absl::Status HandleRange(const client::TopicPartition& partition, RangeReader::Bounds range,
                           const std::vector<DeadLetter>& letters);
  // Returns the result of each record.
  std::vector<absl::Status> Send(const std::vector<client::ProducerRecord>& records);

  const Options& options_;
  AdminSession& admin_;
  const std::function<bool()> should_stop_;
  DeadLetterLog letters_;
  RangeReader originals_;
  DataSession writer_;
  RedrivePolicy policy_{options_};
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_REDRIVE_H_
