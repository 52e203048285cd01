#ifndef CONCLAVE_CLIENT_CONSUMER_FETCH_CONNECTION_H_
#define CONCLAVE_CLIENT_CONSUMER_FETCH_CONNECTION_H_

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::client {

// The FetchStream to one broker, for the partitions that it serves. All methods and
// callbacks run on the executor.
class FetchConnection
    : private ReconnectingStream<v1::FetchRequest, fetch_methods::FetchResponse>::Handler {
 public:
  // The state that a partition had when the stream was opened. If the state changes, the consumer
  // must open a new stream.
  struct Member {
    LeaderEpoch epoch;
    // Increases when fetching must start again, because the position was set or checked, or because
    // the partition had an error.
    uint64_t generation = 0;
    // True if the broker is a follower of the partition.
    bool is_follower = false;

    friend bool operator==(const Member&, const Member&) = default;
  };
  using Members = std::map<TopicPartition, Member>;

  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void OnFetched(FetchConnection& from, fetch_methods::FetchResponse response) = 0;
    // Called when the stream has ended. may_open() returns false until OnMayOpen().
    virtual void OnEnded(FetchConnection& from, const absl::Status& status) = 0;
    // Called when may_open() returns true again, after the pause that follows the end of a stream.
    virtual void OnMayOpen() = 0;
  };

  // All references must outlive the connection.
  FetchConnection(std::string endpoint, Transport& transport, Executor& executor,
                  const Random& random, Owner& owner);
  ~FetchConnection() override;

  const std::string& endpoint() const { return endpoint_; }
  // The partitions of the open stream; empty if no stream is open. During Owner::OnEnded(), these
  // are still the partitions of the stream that ended.
  const Members& members() const { return members_; }
  bool open() const { return stream_.is_open(); }
  bool may_open() const { return !stream_.is_pausing(); }
  // Returns true if the broker is a follower of one of the stream's partitions.
  bool has_follower() const;
  // Returns true if the last message had an error of a partition. Such an error ends the stream,
  // although the broker can still serve the other partitions.
  bool has_partition_error() const { return has_partition_error_; }
  // Returns the time of the oldest Open() that the broker has not answered; nullopt if there is
  // none. A message or the end of a stream counts as an answer.
  std::optional<MonotonicTime> unanswered_since() const { return unanswered_since_; }

  // Opens a stream and replaces the current one. `request` must contain the same partitions as
  // `members`. `broker` is the id that the server must have; kNoBroker if any broker may answer.
  void Open(BrokerId broker, const v1::FetchRequest& request, Members members);
  void Close();
  // Stops or resumes reading from the stream. Open() resumes it.
  void SetReading(bool reading);
  // Returns true if the stream has waited for a message since the previous call, and none has
  // arrived. A stream that is closed or does not read is not waiting.
  bool CheckSilence();
  // Returns when the stream last delivered a message; nullopt if it has not, or is not being read.
  std::optional<MonotonicTime> heard_at() const {
    return open() && reading_ ? heard_at_ : std::nullopt;
  }

 private:
  void OnMayOpen() override;
  void OnMessage(fetch_methods::FetchResponse response) override;
  void OnClosed(absl::Status status) override;

  const std::string endpoint_;
  Executor& executor_;
  Owner& owner_;
  ReconnectingStream<v1::FetchRequest, fetch_methods::FetchResponse> stream_;
  Members members_;
  bool reading_ = true;
  bool silent_ = false;
  std::optional<MonotonicTime> heard_at_;
  bool has_partition_error_ = false;
  std::optional<MonotonicTime> unanswered_since_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_FETCH_CONNECTION_H_
