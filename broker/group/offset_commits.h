#ifndef CONCLAVE_BROKER_GROUP_OFFSET_COMMITS_H_
#define CONCLAVE_BROKER_GROUP_OFFSET_COMMITS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_sessions.h"
#include "broker/group/present_members.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Checks and stores the offsets that clients commit, directly or in a transaction. Each call gets
// exactly one Reply, which carries its errors. Not thread-safe. The arguments of the constructor
// must outlive the object.
class OffsetCommits {
 public:
  OffsetCommits(GroupRuntime& runtime, const PresentMembers& members,
                const MemberSessions& sessions)
      : runtime_(runtime), members_(members), sessions_(sessions) {}

  void CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit, Now now);
  // Continues a commit with the result of its VerifyTransaction action.
  void TransactionVerified(RequestId request,
                           const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now);
  void EndTransaction(RequestId request, const v1::EndGroupTransactionRequest& end, Now now);

 private:
  // A commit in a transaction that waits for the transaction coordinator.
  struct Unverified {
    v1::CommitOffsetsRequest commit;
    // The numbers of the producer's transactions that have ended meanwhile.
    std::set<int32_t> ended;
  };

  // Without a transaction number, the offsets are committed at once.
  void StoreOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                    std::optional<int32_t> transaction_number, Now now);
  // Keeps the offsets of a group without members for longer.
  void RenewEmptyGroup(RecordWriter& writer, const std::string& name) const;
  absl::Status AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now);
  absl::Status CheckOffset(const v1::CommitOffsetsRequest& commit, const v1::OffsetCommit& offset,
                           PartitionId& partition, std::string& topic) const;
  absl::Status CheckOwner(const v1::CommitOffsetsRequest& commit, const PartitionId& partition,
                          const std::string& topic) const;

  GroupRuntime& runtime_;
  const PresentMembers& members_;
  const MemberSessions& sessions_;
  std::map<RequestId, Unverified> unverified_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_OFFSET_COMMITS_H_
