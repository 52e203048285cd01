#include "client/share/share_options.h"

#include <algorithm>

#include "client/base/option_check.h"
#include "common/base/bytes/utf8.h"

namespace conclave::client {

absl::Status CheckOptions(const ShareOptions& options) {
  constexpr size_t kMaxJobs = 10'000;
  const auto is_name = [](const std::string& name) { return !name.empty() && IsValidUtf8(name); };
  return OptionCheck()
      .Bootstrap(options.bootstrap)
      .Require(is_name(options.group), "group", "be a name in UTF-8")
      .Require(!options.topics.empty() && std::ranges::all_of(options.topics, is_name), "topics",
               "have one or more names of topics")
      .Range("concurrency", options.concurrency, 1, kMaxJobs)
      .Range("prefetch", options.prefetch, 0, kMaxJobs)
      .Positive("max_wait", options.max_wait)
      .Positive("timeout", options.timeout)
      .status();
}

}  // namespace conclave::client
