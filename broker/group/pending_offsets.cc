#include "broker/group/pending_offsets.h"

#include <algorithm>
#include <map>
#include <vector>

namespace conclave::group {
namespace {

using PendingOffsets = std::map<PendingKey, PendingOffset>;

// Returns the pending offsets of a group for one partition. They are a copy, so that the caller can
// write records while it iterates over them.
PendingOffsets PendingOf(const GroupRecordWriter& writer, const std::string& name,
                         const PartitionId& partition) {
  const Group* group = writer.image().Find(name);
  if (group == nullptr) return {};
  return {group->pending.lower_bound({partition, ProducerId(INT64_MIN)}),
          group->pending.upper_bound({partition, ProducerId(INT64_MAX)})};
}

PendingOffsets AllPendingOf(const GroupRecordWriter& writer, const std::string& name) {
  const Group* group = writer.image().Find(name);
  return group == nullptr ? PendingOffsets() : group->pending;
}

}  // namespace

bool HasPendingOffset(const Group& group, const PartitionId& partition) {
  const auto first = group.pending.lower_bound({partition, ProducerId(INT64_MIN)});
  return first != group.pending.end() && first->first.first == partition;
}

void AddPendingOffset(GroupRecordWriter& writer, const std::string& group, const PendingKey& key,
                      const StoredOffset& offset, int32_t transaction_number) {
  int64_t order = 0;
  for (const auto& [other, pending] : PendingOf(writer, group, key.first))
    order = std::max(order, pending.order + 1);
  writer.Put(RecordOfPending(group, key, {offset, transaction_number, order}));
}

void EndPendingOffsets(GroupRecordWriter& writer, const std::string& group, ProducerId producer,
                       int32_t transaction_number, bool commit) {
  for (auto& [key, ended] : AllPendingOf(writer, group)) {
    if (key.second != producer || ended.transaction_number != transaction_number) continue;
    if (commit) {
      ended.offset.committed_at = writer.wall();
      writer.Put(ended.offset.offset < Offset(0) ? OffsetTombstone(group, key.first)
                                                 : RecordOfOffset(group, key.first, ended.offset));
      for (const auto& [other, pending] : PendingOf(writer, group, key.first)) {
        if (pending.order < ended.order) writer.Put(PendingTombstone(group, other));
      }
    }
    // This record comes last. If only a first batch is stored, a retry then finishes the rest.
    writer.Put(PendingTombstone(group, key));
  }
}

void DropPendingOffsets(GroupRecordWriter& writer, const std::string& group,
                        const std::function<bool(const PartitionId&)>& selects) {
  for (const auto& [key, pending] : AllPendingOf(writer, group)) {
    if (selects(key.first)) writer.Put(PendingTombstone(group, key));
  }
}

}  // namespace conclave::group
