#ifndef CONCLAVE_CLIENT_METADATA_METADATA_CACHE_H_
#define CONCLAVE_CLIENT_METADATA_METADATA_CACHE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/denial.h"
#include "client/base/topic_partition.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::client {

// A client's copy of the cluster's metadata: the brokers, and the leaders and replicas of the
// partitions of all watched topics.
//
// Any broker can answer a refresh. The cache keeps the answer with the greatest metadata_index. It
// never replaces a partition's leader by one with an older leader epoch, unless the topic was
// created again. This also applies to the hint in a NOT_LEADER error (KIP-951). Refreshes that are
// requested while another one is running, or during the pause after it, are combined into one.
//
// A broker that a network failure has isolated from the cluster still answers, but with old
// metadata. The cache therefore asks another broker next if an answer brings no change or lacks a
// leader.
//
// All methods and callbacks run on the executor. Destroy the cache on the executor, or after the
// executor has stopped. The transport and the executor must outlive the cache.
class MetadataCache {
 public:
  struct Options {
    // Addresses of one or more brokers, as host:port. The cache also uses the other brokers that
    // these report.
    std::vector<std::string> bootstrap;
    // The maximum age of the metadata. The cache refreshes older metadata by itself, without a call
    // of Refresh().
    Duration max_age = Duration::Seconds(300);
    // The minimum pause between two refreshes. It grows up to `unchanged_pause_max` while answers
    // bring no changes, and up to `failed_pause_max` while refreshes fail.
    Duration pause = Duration::Milliseconds(50);
    Duration unchanged_pause_max = Duration::Milliseconds(200);
    Duration failed_pause_max = Duration::Seconds(1);
    // How long the cache waits for the answer of one broker.
    Duration attempt_timeout = Duration::Seconds(5);
    // After this time without an answer, the cache also asks another broker, because the first one
    // may be on a dead machine. The cache uses the answer that arrives first.
    Duration patience = Duration::Milliseconds(300);
  };

  struct Broker {
    // The broker's address, as host:port.
    std::string endpoint;
    // Empty if the broker has no rack.
    std::string rack;

    friend bool operator==(const Broker&, const Broker&) = default;
  };
  struct Partition {
    BrokerId leader = kNoBroker;
    LeaderEpoch leader_epoch{-1};
    std::vector<BrokerId> replicas;
    // The in-sync replicas.
    std::vector<BrokerId> isr;
  };
  struct Topic {
    // OK if the topic exists. Otherwise the cluster's error, such as UNKNOWN_TOPIC_OR_PARTITION;
    // `id` and `partitions` are then empty.
    absl::Status status;
    TopicId id;
    // The partitions, ordered by their index.
    std::vector<Partition> partitions;
    // The time since which every answer of the cluster has said that the topic does not exist;
    // nullopt if the last answer did not say so.
    std::optional<MonotonicTime> unknown_since;
  };
  struct Leader {
    BrokerId broker;
    LeaderEpoch epoch;
    // The broker's address, as host:port.
    std::string endpoint;
  };

  // The cache calls `changed` after every applied answer, every failed refresh, and every hint that
  // changed a leader. Learn() is the only method that calls it before returning. `changed` may call
  // any method of the cache.
  MetadataCache(Options options, Transport& transport, Executor& executor, const Random& random,
                std::function<void()> changed);
  ~MetadataCache();

  // Adds the topic to all refreshes, and requests a refresh if the topic was not watched before.
  void Watch(const std::string& topic);
  void Unwatch(const std::string& topic);

  // Requests a refresh, which happens after the current pause. Call it when a broker refused a
  // request or a partition has no leader, and call it again as long as the problem lasts.
  void Refresh();

  // Returns nullptr if the topic is not watched, or if no answer has contained it yet.
  const Topic* Find(const std::string& topic) const;
  // Returns nullptr if the topic or the partition is unknown.
  const Partition* FindPartition(const TopicPartition& partition) const;
  // Returns nullptr if the broker is unknown or down.
  const Broker* FindBroker(BrokerId id) const;
  // Returns the broker that has this address; kNoBroker unless there is exactly one.
  BrokerId BrokerAt(const std::string& endpoint) const;
  // Returns nullopt if the topic, its leader or the leader's address is unknown.
  std::optional<Leader> LeaderOf(const TopicPartition& partition) const;
  // Returns the error of the last refresh, if authentication failed or access to this topic was
  // denied.
  std::optional<Denial> DenialOf(const std::string& topic) const;

  // Applies the leader that a broker named in an error. Returns true if this changed the cache: the
  // hint has a newer leader epoch and the address of the leader is known.
  bool Learn(const TopicPartition& partition, const v1::NodeHint& hint);

  // The broker to which clients send requests that any broker can answer. Failed() selects another
  // one.
  const std::string& endpoint() const { return endpoint_; }
  // The id of the cluster, 16 bytes; empty before the first answer.
  const std::string& cluster_id() const { return cluster_id_; }
  // Reports that a request to `endpoint` failed or is overdue. The cache then prefers other brokers
  // for some seconds.
  void Failed(const std::string& endpoint);
  // Selects another broker, because the answers of the current one may be outdated. Keeps the
  // current one if all others have failed recently.
  void SelectAnother();

  // Returns true if every known address answered that it does not serve metadata, and no broker has
  // ever answered. This happens if the bootstrap addresses belong to controllers.
  bool no_endpoint_serves_metadata() const;
  // The error of the last refresh; OK if it succeeded.
  const absl::Status& last_failure() const { return last_failure_; }
  uint64_t metadata_index() const { return index_; }
  // The time at which the last successful refresh began. The cache contains at least what the
  // answering broker knew then.
  MonotonicTime refreshed_at() const { return refreshed_at_; }
  // The number of metadata requests sent so far.
  uint64_t asked() const { return asked_; }

 private:
  void Schedule();
  void Ask();
  void SendRequest();
  // Selects a known broker to which no request is in flight. Returns false if there is none.
  bool SelectUnasked();
  void Answered(const std::string& endpoint, MonotonicTime asked_at,
                absl::StatusOr<v1::GetMetadataResponse> response);
  absl::Status CheckAnswer(const v1::GetMetadataResponse& response) const;
  // Applies an answer. Returns true if it changed the cache.
  bool Apply(const v1::GetMetadataResponse& response);
  // Updates one cached topic. `is_newer` is true if the response has a greater metadata_index than
  // all earlier responses.
  bool Apply(const v1::TopicMetadata& metadata, bool is_newer, Topic& topic);
  std::vector<std::string> Candidates() const;
  // Selects the next of `endpoints` that has not failed recently. Returns false if there is none.
  bool SelectHealthy(const std::vector<std::string>& endpoints);
  bool LacksLeader() const;

  const Options options_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  const std::function<void()> changed_;

  std::string cluster_id_;
  uint64_t index_ = 0;
  MonotonicTime refreshed_at_;
  std::map<BrokerId, Broker> brokers_;
  // The watched topics; the value is nullopt before the first answer.
  std::map<std::string, std::optional<Topic>> topics_;

  std::string endpoint_;
  // The endpoints that have failed recently, and until when the cache avoids them.
  std::map<std::string, MonotonicTime> avoided_until_;
  bool wanted_ = false;
  bool asking_ = false;
  MonotonicTime ask_not_before_;
  TimerId timer_;
  TimerId age_timer_;
  TimerId patience_timer_;
  // The number of finished refreshes.
  uint64_t refreshes_ = 0;
  std::multiset<std::string> unanswered_;
  Backoff unchanged_pause_;
  Backoff failed_pause_;
  absl::Status last_failure_;
  // The start time of the last refresh that has finished.
  MonotonicTime last_asked_at_;
  // The number of consecutive answers which said that the node does not serve metadata.
  size_t not_served_ = 0;
  uint64_t asked_ = 0;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_METADATA_METADATA_CACHE_H_
