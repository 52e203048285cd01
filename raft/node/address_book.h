#ifndef CONCLAVE_RAFT_NODE_ADDRESS_BOOK_H_
#define CONCLAVE_RAFT_NODE_ADDRESS_BOOK_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/types/time.h"
#include "conclave/internal/raft.pb.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// Knows at which addresses (host:port) the other controllers may be: the one that a peer announces
// in its messages, the one in the voter set, and the configured one. Messages go to all of them
// until the peer confirms one. Only the replica with the right directory id accepts a message, so
// only it can confirm. Not thread-safe.
class AddressBook {
 public:
  // Above this number of peers, the peer that has been silent longest is evicted.
  static constexpr size_t kMaxPeers = 256;

  // `validity` is how long an address stays confirmed after the peer has reported that it works.
  AddressBook(std::multimap<NodeId, std::string> configured, Duration validity)
      : configured_(std::move(configured)), validity_(validity) {}

  // The address of this controller.
  const std::string& own() const { return own_; }
  void SetOwn(std::string address) { own_ = std::move(address); }

  // Stores the addresses from a message that the Raft core has accepted.
  void Learn(const v1::RaftMessage& message, MonotonicTime now);

  // Adds two addresses to an outgoing message: this controller's own address, and the address at
  // which the peer last reached this controller. Returns the addresses to send the message to.
  std::vector<std::string> Route(v1::RaftMessage& message, const VoterSet& voters,
                                 MonotonicTime now);

  // Returns the most likely address of a replica; empty if none is known.
  std::string BestAddress(const ReplicaKey& key, const VoterSet& voters) const;

 private:
  struct Peer {
    std::string announced;
    std::string confirmed;
    MonotonicTime confirmed_until;
    // The address that the peer last used to reach this controller. The next message to the peer
    // confirms that this address works.
    std::string to_confirm;
    MonotonicTime last_heard;
  };

  Peer& Touch(const ReplicaKey& key, MonotonicTime now);
  // Returns all known addresses, the most likely one first. Some may be empty or repeated.
  std::vector<std::string> Candidates(const ReplicaKey& key, const VoterSet& voters) const;

  const std::multimap<NodeId, std::string> configured_;
  const Duration validity_;
  std::string own_;
  std::map<ReplicaKey, Peer> peers_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_NODE_ADDRESS_BOOK_H_
