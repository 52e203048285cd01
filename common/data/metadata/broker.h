#ifndef CONCLAVE_COMMON_DATA_METADATA_BROKER_H_
#define CONCLAVE_COMMON_DATA_METADATA_BROKER_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/expiry_times.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave {

// A data directory of a registered broker; see v1::BrokerDirectory.
struct BrokerDirectory {
  DirectoryId id;
  std::string path = {};
  int shards = 1;
  bool offline = false;
  bool cannot_write = false;
  BrokerEpoch last_epoch = {};
  bool is_demoted = false;
  BrokerEpoch stored_epoch = {};

  friend bool operator==(const BrokerDirectory&, const BrokerDirectory&) = default;
};

// The limit for the shards of one broker.
inline constexpr int kMaxShards = 256;

// A registered broker, with the data of its latest registration.
struct Broker {
  BrokerId id;
  IncarnationId incarnation;
  // The broker epoch: the index of the broker's registration in the metadata log.
  BrokerEpoch epoch;
  // The address (host:port) for clients and other brokers.
  std::string endpoint;
  // The broker's data directories: at least one, without duplicates. The broker numbers its shards
  // in the order of this list.
  std::vector<BrokerDirectory> directories;
  // The rack of the broker; empty if it is not set.
  std::string rack;
  // A fenced broker cannot lead partitions. Every broker is fenced after it has registered.
  bool fenced = true;
  // True if the broker has asked to stop. It gets no new replicas and no leadership.
  bool stopping = false;

  struct Listener {
    v1::ListenerProtocol protocol = v1::LISTENER_PROTOCOL_GRPC;
    // The advertised address (host:port).
    std::string endpoint;

    friend bool operator==(const Listener&, const Listener&) = default;
  };
  // The listeners besides the one at `endpoint`, by name.
  std::map<std::string, Listener, std::less<>> listeners = {};
  // The version and the feature levels of the broker's process.
  Release release = {};
  // The expiry times for offsets and producers in this broker's configuration file. Empty until the
  // cluster has reached kExpiryTimesLevel, and the broker has sent a heartbeat.
  ExpiryTimes expiry_times = {};

  // Returns the address for the clients of a listener; empty if the broker has no such listener.
  // The empty name means the default listener.
  const std::string& EndpointOf(std::string_view listener) const;
  // Returns true if the broker may become a leader, get replicas, and join an ISR.
  bool IsEligible() const { return !fenced && !stopping; }
  // Returns nullptr if the broker has no such directory.
  const BrokerDirectory* FindDirectory(DirectoryId directory) const;
  bool IsOnline(DirectoryId directory) const;
  bool HasDemotedDirectory() const;

  friend bool operator==(const Broker&, const Broker&) = default;
};

v1::RegisterBrokerRecord ToRegistration(const Broker& broker);
v1::BrokerState ToState(const Broker& broker);

// Returns a fenced broker with the given epoch. Returns CORRUPT_MESSAGE if the record is invalid.
absl::StatusOr<Broker> BrokerFromRegistration(const v1::RegisterBrokerRecord& record,
                                              BrokerEpoch epoch);
absl::StatusOr<Broker> BrokerFromState(const v1::BrokerState& state);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_BROKER_H_
