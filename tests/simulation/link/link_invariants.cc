#include "tests/simulation/link/link_invariants.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"

namespace conclave::link_sim {

bool LinkInvariants::MayLack(const Place& place, Offset offset) {
  SiteHistory& source = source_.history();
  if (offset < source.DeletedBelow(place) &&
      offset.value() < std::max(copy_.history().CopyOf(place).begin_offset(),
                                copy_.history().CopyOf(place).skipped_end()))
    return true;
  // CheckSameRecords() finds a key that has missed its tombstone.
  const auto& committed = source.LogOf(place).committed;
  return source.IsCompacted(place) &&
         (committed.IsReplaced(offset) || !committed.records().at(offset).value);
}

std::string LinkInvariants::Difference(const Place& place, Offset from, Offset end) {
  const auto& original = source_.history().LogOf(place).committed;
  const auto& copied = copy_.history().LogOf(place).committed.records();
  const auto at = [&](Offset offset) {
    return " at offset " + ToString(offset) + " of " + place.text();
  };
  for (auto it = copied.lower_bound(from); it != copied.lower_bound(end); ++it) {
    const auto& [offset, record] = *it;
    if (!original.Contains({offset, record.timestamp_ms, record.key, record.value, {}}))
      return "the copy has another record than the source" + at(offset);
    if (!original.records().at(offset).counts)
      return "the copy has an uncommitted record" + at(offset);
  }
  for (auto it = original.records().lower_bound(from); it != original.records().lower_bound(end);
       ++it) {
    if (it->second.counts && !copied.contains(it->first) && !MayLack(place, it->first))
      return "the copy lacks the record" + at(it->first);
  }
  return "";
}

void LinkInvariants::OnBatch(const Place& place, const BatchHeader& header) {
  // All producers of the simulation are idempotent, and copied batches lose their producers.
  if (header.has_producer() || is_deceived_) return;
  copy_.coverage().Count("records copied", static_cast<uint64_t>(header.count));
  if (header.count == 0) copy_.coverage().Count("gaps copied");
  if (header.next_offset() > source_.history().LogOf(place).end)
    copy_.Check("the copy of " + place.text() + " is longer than the source");
  copy_.Check(Difference(place, header.base_offset, header.next_offset()));
}

bool LinkInvariants::AdaptsOwnCommitToRewind(const Place& place, const std::string& group,
                                             const group::StoredOffset& offset) {
  SiteHistory& history = copy_.history();
  const auto& groups = history.LogOf(place).groups;
  const auto previous = groups.find(group);
  if (previous == groups.end() || previous->second.metadata == source_.name()) return false;
  const auto& rewind = history.image().links().LastRewoundCopyOf(history.IdOf(place)).rewind();
  return offset.truncation_epoch < LeaderEpoch(rewind.leader_epoch()) && offset.metadata.empty() &&
         offset.committed_at == previous->second.committed_at &&
         offset.offset <= previous->second.offset;
}

void LinkInvariants::OnOffset(const Place& place, const std::string& group,
                              const group::StoredOffset& offset) {
  SiteHistory& history = copy_.history();
  // Each commit has the name of its cluster as its metadata.
  if (offset.metadata == copy_.name()) {
    if (offset.moved_from_link != 0) moved_.emplace(place, group);
    return;
  }
  if (AdaptsOwnCommitToRewind(place, group, offset)) return;
  copy_.coverage().Count("offsets copied");
  const std::string what =
      "the offset " + ToString(offset.offset) + " of " + group + " in " + place.text();
  if (offset.offset > history.LogOf(place).highest_end) copy_.Check(what + " is beyond the copy");
  const LeaderEpoch epoch = offset.leader_epoch.value_or(LeaderEpoch(-1));
  if (epoch < LeaderEpoch(0) ||
      epoch > history.image().FindPartition(history.IdOf(place))->leader_epoch)
    copy_.Check(what + " has no leader epoch of this cluster");
  if (moved_.contains({place, group})) copy_.Check(what + " replaces the group's own commit");
  if (is_deceived_ || offset.metadata != source_.name() || planned_moves_.contains(group)) return;
  for (const auto& [output, end] : source_.history().ResultsOf(group, place, offset.offset)) {
    copy_.coverage().Count("results checked");
    if (history.LogOf(output).highest_end < end)
      copy_.Check(what + " skips work, because the copy lacks results in " + output.text());
  }
}

void LinkInvariants::OnMetadata(const MetadataImage& previous) {
  SiteHistory& history = copy_.history();
  for (const Place& place : history.Places()) {
    const PartitionId id = history.IdOf(place);
    const v1::LinkedTopicRecord* linked = history.image().links().FindTopic(id.topic);
    if (linked == nullptr || is_deceived_) continue;
    if (history.CopyOf(place).state() != previous.links().CopyOf(id).state()) CheckState(place);
    if (linked->is_promoted() && !linked->was_forced() &&
        previous.links().CopyingLinkOf(id.topic) != 0)
      CheckPromotion(place);
  }
}

void LinkInvariants::CheckState(const Place& place) {
  const v1::LinkedPartitionRecord& record = copy_.history().CopyOf(place);
  const std::string state = v1::CopyState_Name(record.state());
  copy_.plane().WriteTrace(
      absl::StrCat(place.text(), " is in ", state, " from offset ", record.begin_offset()));
  copy_.coverage().Count(state);
  if (!IsStopped(record.state()) || causes_[{place, record.state()}]) return;
  if (record.state() == v1::COPY_STATE_OVERTAKEN &&
      source_.history().DeletedBelow(place) > copy_.history().LogOf(place).end)
    return;
  copy_.Check(place.text() + " stops without a cause: " + record.problem());
}

void LinkInvariants::CheckPromotion(const Place& place) {
  const Offset end = copy_.history().LogOf(place).end;
  const Offset acknowledged = source_.history().LogOf(place).acknowledged_end;
  if (end >= acknowledged) return;
  copy_.Check(place.text() + " is promoted before the last record: it ends at " + ToString(end) +
              " instead of " + ToString(acknowledged));
}

}  // namespace conclave::link_sim
