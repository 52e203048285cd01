#ifndef CONCLAVE_BROKER_GROUP_PENDING_OFFSETS_H_
#define CONCLAVE_BROKER_GROUP_PENDING_OFFSETS_H_

#include <cstdint>
#include <functional>
#include <string>

#include "broker/group/group_record_writer.h"
#include "broker/group/image.h"
#include "broker/group/records.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// The offsets that producers have sent in transactions (KIP-447). They are ordinary records with
// their own keys, so __consumer_offsets has no markers. Among the offsets of a partition, the one
// that was written last wins, regardless of the order in which the transactions end.

bool HasPendingOffset(const Group& group, const PartitionId& partition);

void AddPendingOffset(GroupRecordWriter& writer, const std::string& group, const PendingKey& key,
                      const StoredOffset& offset, int32_t transaction_number);

// Deletes the pending offsets of one transaction. With `commit`, they become committed offsets.
void EndPendingOffsets(GroupRecordWriter& writer, const std::string& group, ProducerId producer,
                       int32_t transaction_number, bool commit);

// Deletes the pending offsets of the partitions that `selects` chooses.
void DropPendingOffsets(GroupRecordWriter& writer, const std::string& group,
                        const std::function<bool(const PartitionId&)>& selects);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_PENDING_OFFSETS_H_
