#ifndef CONCLAVE_BROKER_LINK_SYNC_DESTINATION_CLUSTER_H_
#define CONCLAVE_BROKER_LINK_SYNC_DESTINATION_CLUSTER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "broker/link/source/source_client.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link_reports.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

using MirrorReports = std::map<PartitionId, v1::CopyReport>;
using LogStarts = std::map<PartitionId, Offset>;

struct LocalGroup {
  // The partitions in which the group has offsets.
  std::set<PartitionId> partitions;
  bool is_share_group = false;
};
using LocalGroups = std::map<std::string, LocalGroup>;

// The cluster that receives the mirrors, as one of its brokers sees it. Not thread-safe.
class DestinationCluster {
 public:
  virtual ~DestinationCluster() = default;

  // Returns this cluster's metadata. It may change whenever the calling coroutine suspends.
  virtual const MetadataImage& image() const = 0;
  // Sends changes of a link to the active controller. A response has one result for each item of
  // the request.
  virtual Future<absl::StatusOr<v1::UpdateLinkResponse>> Update(v1::UpdateLinkRequest request) = 0;
  // Asks the partition leaders for the status of the link's mirrors. A partition is left out if its
  // leader does not answer. The mirrors may delete their records before `released`.
  virtual Future<MirrorReports> DescribeCopies(uint64_t link, LogStarts released = {}) = 0;
  // Asks the broker that copies the offsets of links. A response has one entry for each group of
  // the request.
  virtual Future<absl::StatusOr<v1::FindQuietTimesResponse>> FindQuietTimes(
      v1::FindQuietTimesRequest request) = 0;
  // Sends a group's offsets from the source cluster to its coordinator in this cluster. A response
  // has one entry for each offset of the request.
  virtual Future<absl::StatusOr<v1::CopyOffsetsResponse>> CopyOffsets(
      v1::CopyOffsetsRequest request) = 0;
  // Returns the groups of this cluster that have offsets in `topics`, which may be deleted. Returns
  // an error if a coordinator does not answer.
  virtual Future<absl::StatusOr<LocalGroups>> ListGroups(std::set<TopicId> topics) = 0;
};

// A link with the clusters at both of its ends.
struct LinkClusters {
  v1::LinkRecord link;
  SourceClient& source;
  DestinationCluster& local;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_DESTINATION_CLUSTER_H_
