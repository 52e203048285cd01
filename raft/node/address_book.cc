#include "raft/node/address_book.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "raft/core/admission.h"

namespace conclave::raft {

AddressBook::Peer& AddressBook::Touch(const ReplicaKey& key, MonotonicTime now) {
  if (peers_.size() >= kMaxPeers && !peers_.contains(key)) {
    peers_.erase(std::ranges::min_element(peers_, {},
                                          [](const auto& peer) { return peer.second.last_heard; }));
  }
  Peer& peer = peers_[key];
  peer.last_heard = now;
  return peer;
}

void AddressBook::Learn(const v1::RaftMessage& message, MonotonicTime now) {
  if (message.has_leader_hint()) {
    Touch(FromProto(message.leader_hint().leader()), now).announced =
        message.leader_hint().endpoint();
  }
  Peer& peer = Touch(FromProto(message.from()), now);
  peer.announced = message.endpoint();
  // If several addresses work, both sides prefer the announced one.
  if (peer.to_confirm != own_) peer.to_confirm = message.sent_to();
  const bool announced_works = peer.confirmed == peer.announced && now < peer.confirmed_until;
  if (message.reached_at().empty() || (announced_works && message.reached_at() != peer.announced))
    return;
  peer.confirmed = message.reached_at();
  peer.confirmed_until = now + validity_;
}

std::vector<std::string> AddressBook::Candidates(const ReplicaKey& key,
                                                 const VoterSet& voters) const {
  std::vector<std::string> addresses;
  for (const auto& [known, peer] : peers_) {
    if (known != key && !(key.directory.IsNone() && known.node == key.node)) continue;
    addresses.insert(addresses.end(), {peer.confirmed, peer.announced});
  }
  const VoterSet::Member* voter = voters.Find(key.node);
  if (voter != nullptr && (voter->key == key || key.directory.IsNone()))
    addresses.push_back(voter->endpoint);
  for (const auto& [node, address] : configured_) {
    if (node == key.node) addresses.push_back(address);
  }
  return addresses;
}

std::vector<std::string> AddressBook::Route(v1::RaftMessage& message, const VoterSet& voters,
                                            MonotonicTime now) {
  message.set_endpoint(own_);
  if (message.has_leader_hint()) {
    message.mutable_leader_hint()->set_endpoint(
        BestAddress(FromProto(message.leader_hint().leader()), voters));
  }
  const ReplicaKey to = FromProto(message.to());
  std::vector<std::string> addresses;
  if (const auto found = peers_.find(to); found != peers_.end()) {
    Peer& peer = found->second;
    message.set_reached_at(std::exchange(peer.to_confirm, ""));
    if (now < peer.confirmed_until) addresses = {peer.confirmed, peer.announced};
  }
  if (addresses.empty()) addresses = Candidates(to, voters);
  std::erase_if(addresses,
                [this](const std::string& address) { return address.empty() || address == own_; });
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  return addresses;
}

std::string AddressBook::BestAddress(const ReplicaKey& key, const VoterSet& voters) const {
  for (const std::string& address : Candidates(key, voters)) {
    if (!address.empty()) return address;
  }
  return "";
}

}  // namespace conclave::raft
