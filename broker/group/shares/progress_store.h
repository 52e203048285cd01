#ifndef CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_STORE_H_
#define CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_STORE_H_

#include "absl/status/statusor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/record_writer.h"
#include "broker/group/types.h"
#include "common/base/random/random.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// Serves the leaders of partitions, which claim and store the progress of share groups. Each call
// gets exactly one Reply. A successful one is sent after all records so far are committed. Not
// thread-safe. `runtime` must outlive the object.
class ProgressStore {
 public:
  ProgressStore(GroupRuntime& runtime, Random random) : runtime_(runtime), random_(random) {}

  void Claim(RequestId request, const v1::ClaimShareProgressRequest& claim, Now now);
  // Copies and writes only the pages of the updates.
  void Store(RequestId request, const v1::StoreShareProgressRequest& store, Now now);

 private:
  // Writes nothing if it returns an error.
  absl::StatusOr<v1::ClaimShareProgressResponse> TryClaim(
      RecordWriter& writer, const v1::ClaimShareProgressRequest& claim);

  GroupRuntime& runtime_;
  Random random_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARES_PROGRESS_STORE_H_
