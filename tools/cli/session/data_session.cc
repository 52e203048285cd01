#include "tools/cli/session/data_session.h"

#include <algorithm>
#include <chrono>

#include "common/base/error/error.h"
#include "common/base/random/entropy.h"

namespace conclave::tools {

absl::StatusOr<std::vector<PartitionIndex>> ChoosePartitions(const std::string& topic,
                                                             std::vector<PartitionIndex> all,
                                                             const std::vector<int32_t>& named) {
  if (named.empty()) return all;
  std::vector<PartitionIndex> chosen;
  for (const int32_t partition : named) {
    if (static_cast<size_t>(partition) >= all.size()) {
      return MakeError(v1::INVALID_PARTITIONS, "topic \"", topic, "\" has ", all.size(),
                       " partitions, numbered from 0; there is no partition ", partition);
    }
    chosen.push_back(PartitionIndex(partition));
  }
  return chosen;
}

bool DataSession::WaitUnless(std::future<void> future, const GivesUp& gives_up) {
  constexpr auto kAskInterval = std::chrono::milliseconds(50);
  while (future.wait_for(kAskInterval) != std::future_status::ready) {
    if (gives_up()) return false;
  }
  return true;
}

DataSession::DataSession(ClusterAccess access, Duration timeout)
    : access_(std::move(access)),
      timeout_(timeout),
      executor_(clock_, {.name = "data", .takes_lent_threads = true}),
      transport_(std::make_unique<GrpcTransport>(access_.security)) {}

DataSession::~DataSession() {
  Run([this] {
    port_check_.Cancel();
    producer_.reset();
    transactional_producer_.reset();
    consumer_.reset();
    group_consumer_.reset();
  });
  // The executor must outlive the transport, whose destruction waits for gRPC.
  transport_.reset();
  executor_.Stop();
}

client::Producer& DataSession::MakeProducer(client::ProducerOptions options) {
  options.bootstrap = access_.bootstrap;
  producer_buffer_ = options.buffer_bytes;
  producer_ = std::make_unique<client::Producer>(std::move(options), *transport_, executor_,
                                                 Random(EntropySeed()));
  return *producer_;
}

client::TransactionalProducer& DataSession::MakeTransactionalProducer(
    client::TransactionOptions options) {
  options.producer.bootstrap = access_.bootstrap;
  producer_buffer_ = options.producer.buffer_bytes;
  transactional_producer_ = std::make_unique<client::TransactionalProducer>(
      std::move(options), *transport_, executor_, Random(EntropySeed()));
  return *transactional_producer_;
}

client::Consumer& DataSession::MakeConsumer(
    client::ResetPolicy reset, Duration metadata_max_age, bool read_committed,
    const std::string& rack, std::function<void(const client::ConsumerEvent&)> on_event) {
  client::ConsumerOptions options;
  options.read_committed = read_committed;
  options.rack = rack;
  options.on_event = std::move(on_event);
  options.reset = reset;
  options.metadata_max_age = metadata_max_age;
  // Some brokers may not know a new topic yet.
  options.unknown_topic_timeout = Duration::Seconds(2);
  options.bootstrap = access_.bootstrap;
  consumer_ = std::make_unique<client::Consumer>(std::move(options), *transport_, executor_,
                                                 Random(EntropySeed()));
  return *consumer_;
}

client::GroupConsumer& DataSession::MakeGroupConsumer(client::GroupConsumerOptions options) {
  options.consumer.bootstrap = access_.bootstrap;
  options.consumer.unknown_topic_timeout = Duration::Seconds(2);
  Run([&] {
    group_consumer_ = std::make_unique<client::GroupConsumer>(std::move(options), *transport_,
                                                              executor_, Random(EntropySeed()));
  });
  return *group_consumer_;
}

absl::Status DataSession::Send(const client::ProducerRecord& record, client::DeliveryDone done,
                               const GivesUp& gives_up, size_t window) {
  // Only this thread adds records to the producer's buffer, so nothing else can fill the free space
  // before Send().
  const size_t bytes =
      client::BufferBytes(record) + producer_buffer_ - std::min(window, producer_buffer_);
  const auto send = [&](auto& producer) {
    if (producer.buffered_bytes() + bytes > producer_buffer_) {
      const auto room = std::make_shared<std::promise<void>>();
      producer.WhenRoom(bytes, [room] { room->set_value(); });
      if (!WaitUnless(room->get_future(), gives_up)) {
        return MakeError(v1::NOT_READY, "the command was stopped before this record could be sent");
      }
    }
    return producer.Send(record, std::move(done));
  };
  return transactional_producer_ != nullptr ? send(*transactional_producer_) : send(*producer_);
}

void DataSession::FlushProducer(const GivesUp& gives_up) {
  const auto flushed = std::make_shared<std::promise<void>>();
  executor_.Post([this, flushed] { producer_->Flush([flushed] { flushed->set_value(); }); });
  WaitUnless(flushed->get_future(), gives_up);
}

void DataSession::CloseProducer(Duration timeout) {
  std::promise<void> closed;
  executor_.Post([&] { producer_->Close(timeout, [&closed] { closed.set_value(); }); });
  closed.get_future().wait();
}

absl::StatusOr<std::vector<PartitionIndex>> DataSession::Partitions(const std::string& topic) {
  std::promise<absl::StatusOr<std::vector<PartitionIndex>>> answer;
  executor_.Post([&] {
    consumer_->Partitions(topic, clock_.Now() + timeout_,
                          [&answer](absl::StatusOr<std::vector<PartitionIndex>> partitions) {
                            answer.set_value(std::move(partitions));
                          });
  });
  return answer.get_future().get();
}

absl::StatusOr<std::vector<PartitionIndex>> DataSession::Chosen(const std::string& topic,
                                                                const std::vector<int32_t>& named) {
  const auto all = Partitions(topic);
  return all.ok() ? ChoosePartitions(topic, *all, named) : all;
}

absl::StatusOr<std::vector<client::OffsetAnswer>> DataSession::ListOffsets(
    const std::string& topic, const std::vector<PartitionIndex>& of, v1::OffsetSpec spec,
    int64_t timestamp_ms) {
  std::vector<std::promise<absl::StatusOr<client::OffsetAnswer>>> answers(of.size());
  executor_.Post([&] {
    for (size_t i = 0; i < of.size(); ++i) {
      consumer_->ListOffsets({{topic, of[i]}, spec, timestamp_ms}, clock_.Now() + timeout_,
                             [&answers, i](absl::StatusOr<client::OffsetAnswer> answer) {
                               answers[i].set_value(std::move(answer));
                             });
    }
  });
  std::vector<client::OffsetAnswer> all;
  absl::Status failed;
  for (auto& answer : answers) {
    auto one = answer.get_future().get();
    if (one.ok()) {
      all.push_back(*one);
    } else if (failed.ok()) {
      failed = one.status();
    }
  }
  if (!failed.ok()) return failed;
  return all;
}

client::Consumer::PollResult DataSession::Poll(size_t max_records, Duration wait) {
  std::promise<client::Consumer::PollResult> result;
  executor_.Post([&] {
    consumer_->Poll(
        max_records, clock_.Now() + wait,
        [&result](client::Consumer::PollResult records) { result.set_value(std::move(records)); });
  });
  return result.get_future().get();
}

}  // namespace conclave::tools
