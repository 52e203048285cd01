#include "client/producer/produce_connection.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"
#include "common/network/transport/not_sent.h"

namespace conclave::client {
namespace {

// HasRoom() returns false while at least this many bytes wait for the network.
constexpr size_t kMaxPendingBytes = size_t{4} << 20;

// How much longer than the request timeout the producer waits for an answer.
constexpr Duration kAnswerGrace = Duration::Seconds(5);
// The broker's timeout begins when the whole request has arrived. The producer allows for a link of
// 1 Mbit/s, because a repeated request would start from nothing.
constexpr size_t kSlowLinkBytesPerSecond = 128 << 10;

}  // namespace

ProduceConnection::ProduceConnection(Options options, Transport& transport, Executor& executor,
                                     const Random& random, Owner& owner)
    : options_(std::move(options)),
      executor_(executor),
      owner_(owner),
      stream_(produce_methods::kProduceStreamWithPayloads,
              {.longest_pause = Duration::Seconds(1), .message_resets_pause = false}, transport,
              executor, random, *this) {}

ProduceConnection::~ProduceConnection() { executor_.Cancel(timer_); }

bool ProduceConnection::HasRoom() const {
  return !stream_.is_pausing() && !finished_ && requests_.size() < options_.max_in_flight &&
         (!stream_.is_open() || stream_.pending_bytes() < kMaxPendingBytes);
}

void ProduceConnection::Send(std::vector<Item> items) {
  CHECK(HasRoom() && !items.empty());
  if (!stream_.is_open()) {
    answered_at_.reset();
    stream_.Open(options_.endpoint, NodeLabel(options_.broker));
  }
  produce_methods::ProduceRequest request;
  request.message.set_correlation_id(++last_id_);
  request.message.set_acks(options_.acks);
  if (!options_.transactional_id.empty())
    request.message.set_transactional_id(options_.transactional_id);
  // PartitionQueue relies on the leader storing no batch after one that it has refused.
  request.message.set_strict_first_sequence(true);
  request.message.set_timeout_ms(static_cast<int32_t>(options_.request_timeout.milliseconds()));
  size_t bytes = 0;
  for (const Item& item : items) {
    v1::ProducePartition* partition = request.message.add_partitions();
    partition->set_topic(item.partition.topic);
    if (!item.topic_id.IsNone()) partition->set_topic_id(item.topic_id.ToBytes());
    partition->set_partition(item.partition.partition.value());
    request.payloads.push_back(item.batch->encoded());
    bytes += item.batch->encoded().size();
  }
  requests_[last_id_] = {std::move(items), bytes, executor_.clock().Now()};
  bytes_in_flight_ += bytes;
  ArmTimer();
  stream_.Send(request);
  if (options_.acks == v1::ACKS_NONE && stream_.pending_bytes() == 0) {
    // The data was sent immediately, so the transport may not call OnDrained().
    executor_.Post(lifetime_.Guard([this] { OnDrained(); }));
  }
}

void ProduceConnection::OnMayOpen() { owner_.OnRoom(); }

void ProduceConnection::OnMessage(v1::ProduceResponse response) {
  const auto found = requests_.find(response.correlation_id());
  if (found == requests_.end() || options_.acks == v1::ACKS_NONE) {
    return Break(MakeError(v1::INVALID_REQUEST, options_.endpoint, " answered a request (",
                           response.correlation_id(), ") that was not sent on this stream"),
                 true);
  }
  const std::vector<Item> items = std::move(found->second.items);
  bytes_in_flight_ -= found->second.bytes;
  requests_.erase(found);
  answered_at_ = executor_.clock().Now();
  stream_.ResetPause();
  for (size_t i = 0; i < items.size(); ++i) {
    if (static_cast<int>(i) < response.partitions_size()) {
      owner_.OnAnswer(*this, items[i], response.partitions(static_cast<int>(i)));
    } else {
      owner_.OnLost(*this, items[i],
                    MakeError(v1::NETWORK_EXCEPTION, options_.endpoint, " did not answer for ",
                              ToString(items[i].partition)),
                    true);
    }
  }
  owner_.OnRoom();
}

void ProduceConnection::OnDrained() {
  if (options_.acks == v1::ACKS_NONE && stream_.is_open() && stream_.pending_bytes() == 0) {
    const auto requests = TakeRequests();
    v1::ProducePartitionResult sent;
    sent.set_base_offset(-1);
    for (const auto& [id, request] : requests) {
      for (const Item& item : request.items) owner_.OnAnswer(*this, item, sent);
    }
    if (!requests.empty()) stream_.ResetPause();
  }
  owner_.OnRoom();
}

void ProduceConnection::OnClosed(absl::Status status) {
  if (IsDenial(status) && answered_at_) {
    // The broker had accepted the stream, so it may have stored the requests without an answer.
    status = MakeError(v1::LOGIN_EXPIRED, std::string(status.message()));
  }
  const bool unknown = !WasNotSent(status) && !IsDenial(status);
  if (status.ok()) {
    status = MakeError(v1::NETWORK_EXCEPTION, options_.endpoint,
                       " ended the stream; it may be stopping");
  }
  Break(status, unknown);
}

std::map<int64_t, ProduceConnection::Request> ProduceConnection::TakeRequests() {
  bytes_in_flight_ = 0;
  return std::exchange(requests_, {});
}

void ProduceConnection::Break(const absl::Status& status, bool unknown) {
  VLOG(1) << "produce stream to " << options_.endpoint << ": " << Describe(status);
  if (finished_) {
    stream_.Close();
    auto finished = std::move(finished_);
    finished_ = nullptr;
    return finished();
  }
  stream_.ReconnectLater();
  const auto requests = TakeRequests();
  for (const auto& [id, request] : requests) {
    for (const Item& item : request.items) owner_.OnLost(*this, item, status, unknown);
  }
}

MonotonicTime ProduceConnection::SilentSince() const {
  const MonotonicTime sent_at = requests_.begin()->second.sent_at;
  return std::max(sent_at, answered_at_.value_or(sent_at));
}

// A broker that enforces a quota reads the requests slowly. As long as it answers some of them, the
// others are not overdue.
MonotonicTime ProduceConnection::OverdueAt() const {
  const size_t transfer_seconds = requests_.begin()->second.bytes / kSlowLinkBytesPerSecond;
  return SilentSince() + options_.request_timeout + kAnswerGrace +
         Duration::Seconds(static_cast<int64_t>(transfer_seconds));
}

// Sets one timer for the oldest request. If that request was answered meanwhile, the timer is set
// again.
void ProduceConnection::ArmTimer() {
  if (timer_armed_ || requests_.empty()) return;
  timer_armed_ = true;
  timer_ = executor_.PostAt(OverdueAt(), lifetime_.Guard([this] {
    timer_armed_ = false;
    if (requests_.empty() || OverdueAt() > executor_.clock().Now()) {
      return ArmTimer();
    }
    Break(MakeError(v1::REQUEST_TIMED_OUT, options_.endpoint, " did not answer within ",
                    (options_.request_timeout + kAnswerGrace).milliseconds(), " ms"),
          true);
  }));
}

const std::vector<ProduceConnection::Item>& ProduceConnection::UnansweredSince(
    MonotonicTime since) const {
  static const std::vector<Item> kNone;
  if (requests_.empty() || requests_.begin()->second.sent_at >= since) return kNone;
  return requests_.begin()->second.items;
}

void ProduceConnection::GiveUp() {
  Break(MakeError(v1::NETWORK_EXCEPTION, options_.endpoint,
                  " does not answer, and other brokers now lead its partitions"),
        true);
}

void ProduceConnection::Finish(absl::AnyInvocable<void()> done) {
  if (!stream_.is_open()) return done();
  finished_ = std::move(done);
  TakeRequests();
  stream_.HalfClose();
}

}  // namespace conclave::client
