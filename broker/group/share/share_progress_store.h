#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_PROGRESS_STORE_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_PROGRESS_STORE_H_

#include "absl/status/statusor.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/group_runtime.h"
#include "broker/group/types.h"
#include "common/base/random/random.h"
#include "conclave/internal/share_peer.pb.h"

namespace conclave::group {

// Stores the progress (delivery state) of share groups for partition leaders. A leader first claims
// the progress, which fences earlier leaders. Each call gets exactly one Reply. A successful reply
// is sent after all records so far are committed. Not thread-safe. `runtime` must outlive the
// object.
class ShareProgressStore {
 public:
  ShareProgressStore(GroupRuntime& runtime, Random random) : runtime_(runtime), random_(random) {}

  void Claim(RequestId request, const v1::ClaimShareProgressRequest& claim, Now now);
  // Stores updates of the progress. Pages of offset ranges that an update does not contain are
  // neither copied nor written.
  void Store(RequestId request, const v1::StoreShareProgressRequest& store, Now now);

 private:
  // Makes the requesting partition leader the only writer of the group's progress in the partition.
  // Writes nothing if it returns an error.
  absl::StatusOr<v1::ClaimShareProgressResponse> TryClaim(
      GroupRecordWriter& writer, const v1::ClaimShareProgressRequest& claim);

  GroupRuntime& runtime_;
  Random random_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_PROGRESS_STORE_H_
