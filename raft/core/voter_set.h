#ifndef CONCLAVE_RAFT_CORE_VOTER_SET_H_
#define CONCLAVE_RAFT_CORE_VOTER_SET_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/core/types.h"

namespace conclave::raft {

// The voters of the Raft quorum, identified by node and directory (KIP-853). A node occurs at most
// once. Immutable. A default-constructed set is empty and belongs to an empty log.
class VoterSet {
 public:
  struct Member {
    ReplicaKey key;
    std::string endpoint;  // host:port

    friend bool operator==(const Member&, const Member&) = default;
  };

  VoterSet() = default;

  // Returns InvalidArgument if `members` is empty, a node id is negative or occurs twice, or a
  // directory id is all zeros.
  static absl::StatusOr<VoterSet> Of(std::vector<Member> members, bool changed = false);
  // Parses the data of a VOTERS entry. Returns InvalidArgument if it cannot be parsed or `Of` would
  // refuse the members.
  static absl::StatusOr<VoterSet> Parse(std::string_view data);
  std::string Serialize() const;

  bool Contains(const ReplicaKey& key) const;
  // Returns the voter with this node id, whatever its directory is; nullptr if there is none.
  const Member* Find(NodeId node) const;
  // False while the quorum still has its initial voters. Only then do newly formatted (joining)
  // voters count in a majority (see quorum.h).
  bool changed() const { return changed_; }

  // These functions return a modified copy, whose members must be valid for `Of`. With() replaces a
  // voter that has the same node id.
  VoterSet With(Member member) const;
  VoterSet Without(NodeId node) const;
  VoterSet MarkedAsChanged() const;

  // The voters, sorted by key.
  const std::vector<Member>& members() const { return members_; }
  size_t size() const { return members_.size(); }
  bool empty() const { return members_.empty(); }

  friend bool operator==(const VoterSet&, const VoterSet&) = default;

 private:
  std::vector<Member> members_;
  bool changed_ = false;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_VOTER_SET_H_
