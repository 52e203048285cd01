#include "tools/inspect/share_progress.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace conclave::tools {

ShareProgress::ShareProgress(const v1::DescribeShareOffsetsResponse& response)
    : partitions_(response.partitions().begin(), response.partitions().end()) {
  std::ranges::sort(partitions_, {},
                    [](const auto& each) { return std::pair(each.topic(), each.partition()); });
  v1::ShareTotals& totals = *sum_.mutable_totals();
  for (const v1::SharePartitionDescription& each : partitions_) {
    totals.set_accepted(totals.accepted() + each.totals().accepted());
    totals.set_dead_letters(totals.dead_letters() + each.totals().dead_letters());
    totals.set_discarded(totals.discarded() + each.totals().discarded());
    totals.set_deleted(totals.deleted() + each.totals().deleted());
    if (each.error().code() != v1::NONE) {
      if (++silent_ == partitions_.size()) *sum_.mutable_error() = each.error();
      continue;
    }
    sum_.set_waiting(sum_.waiting() + each.waiting());
    sum_.set_locked(sum_.locked() + each.locked());
    sum_.set_delayed(sum_.delayed() + each.delayed());
    sum_.set_archiving(sum_.archiving() + each.archiving());
    if (each.has_oldest_age_ms())
      sum_.set_oldest_age_ms(std::max(sum_.oldest_age_ms(), each.oldest_age_ms()));
    if (sum_.dead_letter_problem().empty())
      sum_.set_dead_letter_problem(each.dead_letter_problem());
    if (sum_.read_problem().empty()) sum_.set_read_problem(each.read_problem());
  }
}

std::optional<int64_t> ShareProgress::lag() const {
  if (silent_ == partitions_.size()) return std::nullopt;
  return sum_.waiting() + sum_.locked() + sum_.delayed() + sum_.archiving();
}

std::string ShareProgress::Note() const {
  if (!is_partial()) return "";
  return absl::StrCat(silent_, silent_ == 1 ? " partition" : " partitions",
                      " whose leader does not answer");
}

}  // namespace conclave::tools
