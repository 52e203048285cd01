#include "tools/cli/topic/partition_note.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/balance/rate.h"

namespace conclave::tools {
namespace {

std::vector<int32_t> BrokersThatCopy(const v1::PartitionDescription& partition) {
  std::vector<int32_t> brokers;
  for (const int32_t broker : partition.adding()) {
    if (std::ranges::count(partition.isr(), broker) == 0 &&
        std::ranges::count(partition.removing(), broker) == 0) {
      brokers.push_back(broker);
    }
  }
  return brokers;
}

}  // namespace

std::string PartitionNote(const v1::PartitionDescription& partition) {
  std::vector<std::string> notes;
  if (const std::vector<int32_t> copied = BrokersThatCopy(partition); !copied.empty()) {
    notes.push_back(absl::StrCat(
        partition.leader() < 0 ? "waits for a leader, and then copies to " : "copying to ",
        absl::StrJoin(copied, ",")));
  }
  if (partition.removing_size() > 0) {
    notes.push_back(absl::StrCat("removing from ", absl::StrJoin(partition.removing(), ","),
                                 " when the others are in sync"));
  }
  const v1::PartitionMove& move = partition.move();
  if (move.has_future()) {
    notes.push_back(
        absl::StrCat("copying to another directory of broker ", move.future().broker_id()));
  }
  if (move.reason() != v1::MOVE_REASON_OPERATOR) {
    notes.push_back(absl::StrCat("moved by the balancer (", ReasonName(move.reason()), ")"));
  }
  if (move.bytes_per_second() > 0)
    notes.push_back("limited to " + RateText(move.bytes_per_second()));
  if (partition.is_placed_by_hand()) notes.push_back("placed by hand");
  if (!partition.note().empty()) notes.push_back(partition.note());
  return absl::StrJoin(notes, "; ");
}

}  // namespace conclave::tools
