#ifndef CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_WRITES_H_
#define CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_WRITES_H_

#include <cstddef>
#include <functional>
#include <string>

#include "broker/group/record_writer.h"
#include "broker/group/shares/share_group.h"
#include "broker/group/topic_view.h"
#include "broker/share/progress.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// These functions write the progress of a share group. They skip the pages that do not change.

// Writes `head`, which must have no pages, and `pages`. An empty page deletes the stored one.
void PutProgressUpdate(RecordWriter& writer, const std::string& group, const PartitionId& id,
                       const share::Progress& head, ProgressOrigin origin,
                       const share::Pages& pages);

// Replaces the whole progress in a partition.
void PutProgress(RecordWriter& writer, const std::string& group, const PartitionId& id,
                 share::Progress progress, ProgressOrigin origin);

// Deletes the progress in the selected partitions, and returns their number.
size_t DropProgress(RecordWriter& writer, const std::string& group,
                    const std::function<bool(const PartitionId&)>& selects);

// Returns the origin for progress that a client starts now. The topic must exist.
ProgressOrigin NewProgressOrigin(const ShareGroup& group, const TopicView& topics,
                                 const PartitionId& id);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_WRITES_H_
