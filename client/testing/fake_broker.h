#ifndef CONCLAVE_CLIENT_TESTING_FAKE_BROKER_H_
#define CONCLAVE_CLIENT_TESTING_FAKE_BROKER_H_

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/base/topic_partition.h"
#include "client/testing/fake_partition.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/metadata.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client_testing {

class FakeBroker;

// The shared state of all brokers in a fake cluster: one log per partition, without replication,
// the leaders, and the faults that a test injects. Use it on one executor only.
class FakeWorld {
 public:
  struct Topic {
    TopicId id;
    std::vector<std::unique_ptr<FakePartition>> partitions;
  };

  // Creates a topic and distributes its leaders over the running brokers. An existing topic with
  // the name is replaced by a new one.
  void CreateTopic(const std::string& name, int partitions);
  void AddPartition(const std::string& topic);
  void DeleteTopic(const std::string& name);
  FakePartition& At(const std::string& topic, int partition);
  FakePartition* Find(const client::TopicPartition& partition);
  void MoveLeader(const std::string& topic, int partition, int broker);
  // Leaves the partition without a leader (-1 in the metadata), with a new leader epoch.
  void TakeLeader(const std::string& topic, int partition) { MoveLeader(topic, partition, -1); }
  void SetIsr(const std::string& topic, int partition, std::vector<int> isr);
  // Call this when records were appended or became readable. The fetch streams then send them.
  void Wake();

  v1::GetMetadataResponse Metadata(const v1::GetMetadataRequest& request) const;
  v1::Error NotLeader(const FakePartition& partition) const;

  std::string cluster_id = std::string(16, 'c');
  std::map<std::string, Topic> topics;
  std::map<int, FakeBroker*> brokers;
  std::map<int, std::string> endpoints;
  std::map<int, std::string> racks;
  uint64_t metadata_index = 1;
  int64_t next_producer_id = 100;

  // Adds methods to each broker when it starts.
  std::function<void(int broker, MethodTable&, Executor&)> add_methods;

  // --- Injected faults and counters

  // Called before an append. If it returns an error, the broker refuses the batch.
  std::function<v1::Error(const client::TopicPartition&, const BatchHeader&)> before_append;
  // Called after an append. If it returns an error, the broker answers with it although the batch
  // is stored.
  std::function<v1::Error(const client::TopicPartition&, const BatchHeader&)> after_append;
  // The metadata with which a broker answers instead of the current one, by broker id.
  std::map<int, v1::GetMetadataResponse> stale_metadata;
  // The number of produce answers to drop. The stream breaks after the last of them.
  int drop_answers = 0;
  // While this is true, produce answers are held back until AnswerHeld().
  bool hold_answers = false;
  // The delay before each produce answer.
  Duration answer_delay;
  // If true, new calls for metadata or producer ids and new streams fail with
  // AUTHENTICATION_FAILED.
  bool refuse_logins = false;
  // The topics that the user may not read or write, and those that it may not even describe.
  std::set<std::string> denied_topics;
  std::set<std::string> hidden_topics;
  // If true, InitProducerId fails.
  bool refuse_producer_ids = false;
  // If true, NOT_LEADER_OR_FOLLOWER errors contain the leader.
  bool hints = true;
  // The number of ListOffsets requests for "latest" that fail with OFFSET_NOT_AVAILABLE.
  int offset_not_available = 0;
  // The number of OffsetsForLeaderEpoch requests that fail with a network error.
  int drop_epoch_answers = 0;
  // The number of fetch answers that get a flipped bit.
  int corrupt_fetches = 0;
  // The offset from which on a broker, as leader, cannot read its logs (STORAGE_ERROR), by broker
  // id.
  std::map<int, Offset> damaged_from;
  // The error with which followers answer fetches from their own rack.
  v1::ErrorCode follower_error = v1::NONE;
  // The brokers that send nothing on their fetch streams.
  std::set<int> silent_brokers;

  int produce_requests = 0;
  int greatest_in_flight = 0;
  int fetch_streams = 0;
  // The bytes of records that the fetch streams have sent, by broker id.
  std::map<int, size_t> sent_bytes;
  // The number of partitions in all OffsetsForLeaderEpoch requests.
  int epoch_queries = 0;
  int metadata_requests = 0;
  int inits = 0;
  // The headers of all batches that arrived, whether they were appended or not.
  std::vector<BatchHeader> arrived;
};

// One broker of the fake cluster.
class FakeBroker {
 public:
  FakeBroker(FakeWorld& world, int id, Transport& transport, Executor& executor,
             const std::string& listen);
  // Must run on the executor or after the executor has stopped.
  ~FakeBroker();

  // Sends all produce answers that were held back or delayed, in order.
  void AnswerHeld();
  // Ends all open streams with an error.
  void EndStreams(const absl::Status& why);
  // Sends new records on the fetch streams, and ends the streams of partitions that this broker no
  // longer leads.
  void Wake();

 private:
  class ProduceStream;
  class FetchStream;
  using ProduceEnd = TypedServerStream<v1::ProduceRequest, v1::ProduceResponse>;
  using FetchEnd = TypedServerStream<v1::FetchRequest, v1::FetchResponse>;

  v1::ProduceResponse Handle(const v1::ProduceRequest& request);
  v1::ListOffsetsResult Lookup(const v1::ListOffsetsPartition& asked);
  v1::EpochEnd LookupEpoch(const v1::EpochQuery& asked);
  // Returns the partition if this broker leads it. Otherwise returns null and sets `error`.
  FakePartition* Led(const std::string& topic, const std::string& topic_id, int partition,
                     std::optional<int32_t> epoch, v1::Error& error);
  // Works like Led(), but also accepts an in-sync follower in the client's rack.
  FakePartition* Readable(const v1::FetchPartition& asked, const std::string& client_rack,
                          v1::Error& error);

  FakeWorld& world_;
  const int id_;
  Executor& executor_;
  std::list<std::unique_ptr<ProduceStream>> produce_streams_;
  std::list<std::unique_ptr<FetchStream>> fetch_streams_;
  std::unique_ptr<Server> server_;
};

}  // namespace conclave::client_testing

#endif  // CONCLAVE_CLIENT_TESTING_FAKE_BROKER_H_
