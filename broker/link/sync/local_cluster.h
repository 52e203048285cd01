#ifndef CONCLAVE_BROKER_LINK_SYNC_LOCAL_CLUSTER_H_
#define CONCLAVE_BROKER_LINK_SYNC_LOCAL_CLUSTER_H_

#include <cstdint>
#include <map>

#include "absl/status/statusor.h"
#include "broker/link/source/source_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/link_records.pb.h"
#include "conclave/v1/link_reports.pb.h"
#include "conclave/v1/link_updates.pb.h"

namespace conclave::link {

using CopyReports = std::map<PartitionId, v1::CopyReport>;

// The cluster that receives the copies, as one of its brokers sees it. Not thread-safe.
class LocalCluster {
 public:
  virtual ~LocalCluster() = default;

  // The metadata may change whenever the caller waits.
  virtual const MetadataImage& image() const = 0;
  // Calls the active controller. A response has one result for each item of the request.
  virtual Future<absl::StatusOr<v1::UpdateLinkResponse>> Update(v1::UpdateLinkRequest request) = 0;
  // Returns the reports of the present leaders. A partition whose leader does not answer has none.
  virtual Future<CopyReports> DescribeCopies(uint64_t link) = 0;
  // Calls the coordinator of the group. A response has one entry for each offset of the request.
  virtual Future<absl::StatusOr<v1::CopyOffsetsResponse>> CopyOffsets(
      v1::CopyOffsetsRequest request) = 0;
};

// A link with the clusters at both of its ends.
struct LinkEnds {
  v1::LinkRecord link;
  SourceCluster& source;
  LocalCluster& local;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_LOCAL_CLUSTER_H_
