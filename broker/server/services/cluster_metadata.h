#ifndef CONCLAVE_BROKER_SERVER_SERVICES_CLUSTER_METADATA_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_CLUSTER_METADATA_H_

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::broker {

// Describes which other nodes this broker can still reach.
struct BrokerConnectivity {
  BrokerId self = kNoBroker;
  // The partitions that this broker leads, but whose LeadershipLease has expired.
  std::set<PartitionId> unconfirmed;
  // True if the active controller has not confirmed the metadata within the session timeout, and
  // this broker also cannot reach at least one leader that it follows.
  bool misses_leaders = false;
};

// Returns true if the broker has lost contact with some nodes, and no other node confirms any of
// its leaderships. Its metadata may then be outdated.
bool IsCutOff(const MetadataImage& image, const BrokerConnectivity& contact);

// Returns the metadata that a client has requested: the brokers that are not fenced and have the
// client's `listener`, and the partitions of the requested topics. A topic that does not exist gets
// an error of its own.
//
// The answer names no leader for partitions whose LeadershipLease has expired. An isolated broker
// (see IsCutOff()) describes only the topics of which it still serves a partition, and answers
// NOT_READY for all other topics. If it serves none, the answer does not list the broker either, so
// that clients ask other brokers from then on.
//
// If `may_describe` returns false for a topic, the answer has only its name and an error.
v1::GetMetadataResponse ClusterMetadata(
    const MetadataImage& image, const v1::GetMetadataRequest& request,
    const BrokerConnectivity& contact = {}, std::string_view listener = {},
    const std::function<bool(const std::string&)>& may_describe = nullptr);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_CLUSTER_METADATA_H_
