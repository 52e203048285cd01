#ifndef CONCLAVE_BROKER_GROUP_OFFSET_COMMIT_HANDLER_H_
#define CONCLAVE_BROKER_GROUP_OFFSET_COMMIT_HANDLER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/member_session_manager.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Checks and stores the offsets that clients commit, directly or in a transaction. Each call gets
// exactly one Reply, which carries its errors. Not thread-safe. The arguments of the constructor
// must outlive the object.
class OffsetCommitHandler {
 public:
  OffsetCommitHandler(GroupRuntime& runtime, const MemberLookup& members,
                      const MemberSessionManager& sessions)
      : runtime_(runtime), members_(members), sessions_(sessions) {}

  void CommitOffsets(RequestId request, const v1::CommitOffsetsRequest& commit, Now now);
  // Continues a transactional offset commit after the transaction coordinator has answered the
  // verification request.
  void TransactionVerified(RequestId request,
                           const absl::StatusOr<v1::VerifyTransactionResponse>& result, Now now);
  void EndTransaction(RequestId request, const v1::EndGroupTransactionRequest& end, Now now);

 private:
  // A commit in a transaction that waits for the transaction coordinator.
  struct Unverified {
    v1::CommitOffsetsRequest commit;
    // The numbers of the producer's transactions that have ended while this commit waited for its
    // verification.
    std::set<int32_t> ended;
  };

  // Writes the offsets of `commit`. With a `transaction_number`, they stay pending until that
  // transaction ends.
  void StoreOffsets(RequestId request, const v1::CommitOffsetsRequest& commit,
                    std::optional<int32_t> transaction_number, Now now);
  // Restarts the retention time for the offsets of a group without members.
  void RenewEmptyGroup(GroupRecordWriter& writer, const std::string& name) const;
  // Also restarts that time for the offsets whose topics the group's last members did not read.
  void RenewUnreadOffsets(const std::string& name, Now now);
  absl::Status AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now);
  absl::Status CheckOffset(const v1::CommitOffsetsRequest& commit, const v1::OffsetCommit& offset,
                           PartitionId& partition, std::string& topic) const;
  absl::Status CheckOwner(const v1::CommitOffsetsRequest& commit, const PartitionId& partition,
                          const std::string& topic) const;

  GroupRuntime& runtime_;
  const MemberLookup& members_;
  const MemberSessionManager& sessions_;
  std::map<RequestId, Unverified> unverified_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_OFFSET_COMMIT_HANDLER_H_
