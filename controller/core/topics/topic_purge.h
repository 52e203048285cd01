#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_

#include <cstddef>
#include <optional>

#include "common/data/metadata/image.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// These functions decide when the cluster purges deleted topics by itself; see DeletedTopicPolicy.

v1::MetadataRecord PurgeRecord(TopicId id);

// Returns a broker that needs the room of one of the topic's replicas, if there is one.
std::optional<BrokerId> FindBrokerNeedingRoom(const Topic& topic, const ReplicaReports& reports);

// Purges the deleted topics whose time is over, and those whose room a broker needs.
Batches PurgeDueTopics(const MetadataImage& image, const ReplicaReports& reports, Now now);

// Purges the oldest deleted topics until they have made room for the partitions that `batches`
// create, and adds the records to `batches`. Without this, a client that creates and deletes topics
// in a loop could exhaust the memory and the file descriptors of the brokers.
void PurgeForNewPartitions(const MetadataImage& image, Now now, Batches& batches);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_TOPIC_PURGE_H_
