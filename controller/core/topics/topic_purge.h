#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "common/data/metadata/image.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// These functions decide when the cluster purges deleted topics by itself; see DeletedTopicPolicy.

// Returns true if the client of a request may purge the topics that had this name.
using MayPurge = std::function<bool(const std::string& name)>;
inline bool MayPurgeAll(const std::string&) { return true; }

// Returns the metadata record that removes a topic permanently. `reason` must be empty if the
// feature level is below kUndeleteLevel.
v1::MetadataRecord PurgeRecord(TopicId id, const std::string& reason);

// Returns a broker that needs the disk space of one of the topic's replicas, if there is one. A
// topic with records in the bucket never counts, because its purge would delete those, too.
std::optional<BrokerId> FindBrokerNeedingRoom(const MetadataImage& image, const Topic& topic,
                                              const ReplicaReports& reports);

// Purges the deleted topics whose undelete period has expired, and those whose disk space a broker
// needs.
Batches PurgeDueTopics(const MetadataImage& image, const ReplicaReports& reports, Now now);

// Purges the oldest deleted topics until they have made room for the partitions that `batches`
// create, and adds the records to `batches`. Without this, a client that creates and deletes topics
// in a loop could exhaust the memory and the file descriptors of the brokers.
void PurgeForNewPartitions(const MetadataImage& image, const MayPurge& may_purge, Now now,
                           Batches& batches);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_
