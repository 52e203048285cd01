#ifndef CONCLAVE_BROKER_GROUP_SHARE_PROGRESS_WRITES_H_
#define CONCLAVE_BROKER_GROUP_SHARE_PROGRESS_WRITES_H_

#include <cstddef>
#include <functional>
#include <string>

#include "broker/group/group_record_writer.h"
#include "broker/group/share/share_group.h"
#include "broker/group/topic_view.h"
#include "broker/share/progress.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// These functions write the progress of a share group. Its offset ranges are split into pages, one
// record each, and unchanged pages are not written.

// Updates a share group's progress in a partition. Writes one record for each of `pages` (lists of
// offset ranges), and one for `head` (all other fields). An empty page deletes the stored page.
void PutProgressUpdate(GroupRecordWriter& writer, const std::string& group, const PartitionId& id,
                       const share::Progress& head, ProgressOrigin origin,
                       const share::Pages& pages);

// Replaces the whole stored delivery state of a share group in a partition.
void PutProgress(GroupRecordWriter& writer, const std::string& group, const PartitionId& id,
                 share::Progress progress, ProgressOrigin origin);

// Deletes the progress in the selected partitions, and returns their number.
size_t DropProgress(GroupRecordWriter& writer, const std::string& group,
                    const std::function<bool(const PartitionId&)>& selects);

// Returns the topic metadata to store when a share group starts to read a partition. The topic must
// exist.
ProgressOrigin NewProgressOrigin(const ShareGroup& group, const TopicView& topics,
                                 const PartitionId& id);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_PROGRESS_WRITES_H_
