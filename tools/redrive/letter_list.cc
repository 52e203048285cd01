#include "tools/redrive/letter_list.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "tools/redrive/dead_letter_log.h"

namespace conclave::tools {
namespace {

std::string ShortText(const std::string& text, size_t bytes) {
  return Printable(text.substr(0, bytes)) + (text.size() > bytes ? "..." : "");
}

LetterList::Entry EntryOf(PartitionIndex partition, const DeadLetter& letter) {
  const auto origin = letter.origin();
  return {letter.IdIn(partition),
          letter.record().timestamp_ms(),
          origin ? ShortText(
                       "offset " + ToString(origin->second) + " of " + ToString(origin->first), 300)
                 : "unknown",
          letter.Attempts(),
          ShortText(letter.Error(), 300),
          ShortText(letter.record().value(), 40)};
}

}  // namespace

absl::StatusOr<LetterList> LetterList::Read(const RedrivePolicy::Options& options, size_t limit,
                                            AdminSession& admin, Duration timeout,
                                            const std::function<bool()>& should_stop) {
  DeadLetterLog log(options.progress_group, admin, timeout);
  RETURN_IF_ERROR(log.Open(options.topic));
  LetterList list;
  list.left = log.CountLeft();
  RETURN_IF_ERROR(log.Scan([&](const client::TopicPartition& partition, RangeReader::Bounds,
                               const std::vector<DeadLetter>& letters) {
    for (const DeadLetter& letter : letters) {
      if (options.Selects(partition.partition, letter))
        list.entries.push_back(EntryOf(partition.partition, letter));
    }
    list.has_more = list.entries.size() > limit || should_stop();
    return !list.has_more;
  }));
  list.entries.resize(std::min(list.entries.size(), limit));
  return list;
}

}  // namespace conclave::tools
