#ifndef CONCLAVE_TOOLS_REDRIVE_LETTER_LIST_H_
#define CONCLAVE_TOOLS_REDRIVE_LETTER_LIST_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "tools/cli/session/admin_session.h"
#include "tools/redrive/redrive_policy.h"

namespace conclave::tools {

// The first dead letters that a redrive would select. All texts are safe to print.
struct LetterList {
  struct Entry {
    std::string id;
    int64_t unix_ms = 0;
    // The position of the job, such as "offset 7 of mail-0".
    std::string origin;
    int32_t attempts = 0;
    std::string error;
    // The first bytes of the value.
    std::string value;
  };

  // Stops after `limit` entries, or when `should_stop` returns true.
  static absl::StatusOr<LetterList> Read(const RedrivePolicy::Options& options, size_t limit,
                                         AdminSession& admin, Duration timeout,
                                         const std::function<bool()>& should_stop);

  std::vector<Entry> entries;
  bool has_more = false;
  // See DeadLetterLog::CountLeft().
  int64_t left = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_LETTER_LIST_H_
