#include "tests/simulation/operator/writers.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/data/record/batch_builder.h"
#include "common/network/rpc/produce_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::operator_sim {
namespace {

client::ProducerRecord ContentsOf(const SentRecord& sent) {
  client::ProducerRecord record;
  record.key = sent.key;
  if (!sent.is_tombstone) record.value = std::string(150, 'x');
  record.headers = {{kNumberHeader, std::to_string(sent.number)}};
  return record;
}

v1::ProduceRequest RequestWith(BatchBuilder& batch, const SentRecord& sent, Site& site) {
  batch.Add(
      client::ViewOf(ContentsOf(sent), site.terminal.executor().clock().WallNow().unix_millis()));
  v1::ProduceRequest request;
  request.set_timeout_ms(3'000);
  request.add_partitions()->set_batch(batch.Finish().value().ToString());
  return request;
}

}  // namespace

SentRecord Writers::NewRecord() {
  Random& random = world_.random();
  return {.number = ++last_number_,
          .key = absl::StrCat("key-", random.Below(random.Chance(0.7) ? 8 : 1'000)),
          .is_tombstone = random.Chance(0.1),
          .sent_at = world_.now()};
}

absl::Status Writers::Write(const PartitionId& id, int64_t count) {
  if (producer_ == nullptr) {
    client::ProducerOptions options;
    options.bootstrap = world_.plane().BrokerEndpoints();
    options.batch_bytes = 500;
    options.delivery_timeout = Duration::Seconds(3);
    options.request_timeout = options.unknown_topic_timeout = Duration::Seconds(2);
    cluster_sim::ClientHost& host = world_.site().producer;
    producer_ = std::make_unique<client::Producer>(options, host.transport(), host.executor(),
                                                   Random(world_.random().Next()));
  }
  const std::string topic = world_.image().FindTopicIncludingDeleted(id.topic)->name;
  absl::Status status;
  int64_t open = count;
  Offset last(-1);
  for (int64_t i = 0; i < count; ++i) {
    const SentRecord sent = NewRecord();
    model_.Of(id).Sent(sent);
    client::ProducerRecord record = ContentsOf(sent);
    record.topic = topic;
    record.partition = id.index;
    world_.Check(ProblemIn(producer_->Send(record, [&, sent](const client::Delivery& delivery) {
      --open;
      status.Update(delivery.status);
      last = delivery.offset;
      if (delivery.status.ok() && last >= Offset(0))
        model_.Of(id).Acknowledged(sent.number, last.value());
      world_.coverage().Count("acknowledged", delivery.status.ok());
    })));
  }
  model_.Update();
  if (!world_.RunUntil(Duration::Seconds(30), [&] { return open == 0; })) {
    world_.Check("a record has got no outcome");
    Stop();
  }
  world_.plane().WriteTrace(absl::StrCat("producer: ", count, " records to ", topic, "-",
                                         id.index.value(), ", up to number ", last_number_,
                                         " at offset ", last.value(), " ", ProblemIn(status)));
  return status;
}

absl::Status Writers::WriteTransaction(const PartitionId& id, bool commits) {
  const std::string name = "transactional_id: 'writer' ";
  RETURN_IF_ERROR(world_
                      .Ask(transaction_methods::kFindTransactionCoordinator,
                           FromText<v1::FindTransactionCoordinatorRequest>(name))
                      .status());
  ASSIGN_OR_RETURN(const auto producer,
                   world_.Ask(transaction_methods::kInitTransactions,
                              FromText<v1::InitTransactionsRequest>(name + "timeout_ms: 15000")));
  SentRecord sent = NewRecord();
  sent.is_aborted = !commits;
  model_.Of(id).Sent(sent);
  model_.Update();
  BatchBuilder batch;
  batch.SetProducer(ProducerId(producer.producer_id()),
                    ProducerEpoch(static_cast<int16_t>(producer.producer_epoch())), 0);
  batch.SetTransactional();
  v1::ProduceRequest request = RequestWith(batch, sent, world_.site());
  request.set_transactional_id("writer");
  request.mutable_partitions(0)->set_topic_id(id.topic.ToBytes());
  request.mutable_partitions(0)->set_partition(id.index.value());
  ASSIGN_OR_RETURN(const auto written, world_.Ask(produce_methods::kProduce, request));
  const int64_t offset = written.partitions(0).base_offset();
  world_.plane().WriteTrace(absl::StrCat("producer: a transaction with number ", sent.number,
                                         " at offset ", offset, commits ? "" : " stays open"));
  if (!commits) return absl::OkStatus();
  RETURN_IF_ERROR(world_
                      .Ask(transaction_methods::kEndTransaction,
                           FromText<v1::EndTransactionRequest>(absl::StrCat(
                               name, "commit: true producer_id: ", producer.producer_id(),
                               " producer_epoch: ", producer.producer_epoch())))
                      .status());
  model_.Of(id).Acknowledged(sent.number, offset);
  world_.coverage().Count("transactions committed");
  return absl::OkStatus();
}

void Writers::WriteAtSource() {
  const SentRecord sent = NewRecord();
  model_.WrittenAtSource(sent);
  model_.Update();
  BatchBuilder batch;
  v1::ProduceRequest request = RequestWith(batch, sent, *world_.source());
  request.mutable_partitions(0)->set_topic(kSourceTopic);
  v1::ProduceResponse response;
  world_.Check(
      ProblemIn(world_.Call(*world_.source(), produce_methods::kProduce.name, request, response)));
}

}  // namespace conclave::operator_sim
