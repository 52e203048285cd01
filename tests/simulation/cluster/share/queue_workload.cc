#include "tests/simulation/cluster/share/queue_workload.h"

#include <memory>
#include <set>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/share_methods.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/share.pb.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

QueueWorkload::QueueWorkload(Cluster& cluster, const Random& source, Coverage& coverage,
                             const std::string& topic, int partitions,
                             const TransactionLedger* transactions)
    : FaultSchedule(cluster.scheduler(), source),
      cluster_(cluster),
      topics_{topic},
      partitions_(partitions),
      transactions_(transactions),
      ledger_(cluster, coverage),
      coordinator_({.bootstrap = cluster.plane().BrokerEndpoints()}, QueueLedger::kGroup,
                   cluster.transport(), cluster.executor(), source.Fork("coordinator")) {
  if (transactions != nullptr) topics_.push_back(TransactionContext::kTopic);
  for (const char* name : {"worker-1", "worker-2"})
    workers_.emplace_back(cluster, ledger_, source.Fork(name), name);
  if (cluster.plane().options().has_kafka_listeners)
    kafka_member_.emplace(cluster, ledger_, source.Fork("kafka"), topic, partitions);
  AddFault(0.8, 5, [this] {
    if (is_configured_) workers_[random().Below(workers_.size())].Restart(topics_);
  });
  for (const auto fault : {&QueueWorker::Break, &QueueWorker::Freeze}) {
    AddFault(0.5, 10, [this, fault] {
      (workers_[random().Below(workers_.size())].*fault)(Duration::Seconds(random().Between(1, 7)));
    });
  }
  Configure();
}

std::vector<std::string> QueueWorkload::Names() {
  std::vector<std::string> names;
  for (const QueueWorker& worker : workers_) names.push_back(worker.name());
  if (kafka_member_) names.push_back(kafka_member_->name());
  return names;
}

void QueueWorkload::Configure() {
  v1::AlterConfigsRequest request;
  request.set_name(QueueLedger::kGroup);
  auto& settings = *request.mutable_set();
  settings["share.auto.offset.reset"] = "earliest";
  settings["share.isolation.level"] = "read_committed";
  settings["share.delivery.count.limit"] = std::to_string(QueueLedger::kDeliveryLimit);
  settings["share.record.lock.duration.ms"] = std::to_string(random().Between(1000, 6000));
  settings["share.retry.backoff.ms"] = std::to_string(400 * random().Between(0, 2));
  settings["share.fair.distribution.enable"] = random().Chance(0.3) ? "true" : "false";
  settings["share.partition.max.unfinished.records"] = random().Chance(0.3) ? "100" : "20000";
  settings[kDeadLetterTopic] = QueueLedger::kDeadLetters;
  CallMethod(cluster_.transport(),
             control_sim::ControlPlane::EndpointTextOf(cluster_.plane().AnyBroker(random())),
             admin_methods::kAlterGroupConfigs, request,
             {.deadline = cluster_.scheduler().now() + Duration::Seconds(3)}, cluster_.executor(),
             [this](const absl::StatusOr<v1::AlterConfigsResponse>& response) {
               if (response.ok()) return StartMembers();
               cluster_.executor().PostAfter(Duration::Seconds(1), [this] { Configure(); });
             });
}

// A broker applies the settings of a group only when its metadata has them.
void QueueWorkload::StartMembers() {
  for (int node = control_sim::ControlPlane::kControllers; node < cluster_.plane().nodes();
       ++node) {
    if (!cluster_.plane().IsUp(node)) continue;
    const MetadataImage& image = cluster_.plane().ImageOf(node);
    if (!image.ConfigsOfGroup(QueueLedger::kGroup).empty() ||
        image.PartitionsLedBy(BrokerId(node)).empty())
      continue;
    cluster_.executor().PostAfter(Duration::Milliseconds(100), [this] { StartMembers(); });
    return;
  }
  is_configured_ = true;
  for (QueueWorker& worker : workers_) worker.Restart(topics_);
  if (kafka_member_) kafka_member_->Start();
}

std::string QueueWorkload::WhatIsLeft() {
  v1::DescribeShareOffsetsRequest request;
  request.set_group(QueueLedger::kGroup);
  const auto answer =
      std::make_shared<std::optional<absl::StatusOr<v1::DescribeShareOffsetsResponse>>>();
  coordinator_.Call<v1::DescribeShareOffsetsRequest, v1::DescribeShareOffsetsResponse>(
      share_methods::kDescribeShareOffsets, request,
      cluster_.scheduler().now() + Duration::Seconds(10), nullptr,
      [answer](auto result) { answer->emplace(std::move(result)); });
  if (!cluster_.RunUntil(Duration::Seconds(20), [&] { return answer->has_value(); }) ||
      !(*answer)->ok())
    return "there is no description";
  const auto& partitions = (**answer)->partitions();
  std::string left = partitions.size() < partitions_ ? "a partition has no progress" : "";
  for (const v1::SharePartitionDescription& each : partitions) {
    if (each.totals().discarded() > 0)
      cluster_.Break("a queue with dead letters has discarded a job");
    if (each.topic() == topics_.front())
      finished_[each.partition()] =
          each.totals().accepted() + each.totals().dead_letters() + each.totals().deleted();
    if (Offset(each.start_offset()) >= cluster_.CommittedEndOf(each.topic(), each.partition()))
      continue;
    absl::StrAppend(&left, each.topic(), "-", each.partition(), " is at offset ",
                    each.start_offset(), "; ", each.dead_letter_problem());
  }
  for (const std::string& topic : {topics_.front(), std::string(QueueLedger::kDeadLetters)})
    left += cluster_.WhyNotWhole(topic);
  if (cluster_.EndOf(QueueLedger::kDeadLetters, 0) !=
      cluster_.CommittedEndOf(QueueLedger::kDeadLetters, 0))
    left += "the dead letters are not readable";
  return left;
}

bool QueueWorkload::CheckFinal() {
  // Only a state that is new counts as progress.
  std::set<std::string> states;
  MonotonicTime until;
  for (std::string left; cluster_.violation().empty() && !(left = WhatIsLeft()).empty();
       cluster_.RunFor(Duration::Milliseconds(500))) {
    if (states.insert(left).second) until = cluster_.scheduler().now() + Duration::Seconds(60);
    if (cluster_.scheduler().now() > until)
      cluster_.Break("the share group makes no progress: " + left);
  }
  for (int i = 0; i < partitions_ && cluster_.violation().empty(); ++i)
    ledger_.CheckFinal(topics_.front(), i, finished_[i]);
  for (const QueueLedger::Key& key : ledger_.DeliveredIn(TransactionContext::kTopic)) {
    if (transactions_
            ->CommittedIn(
                {{PartitionIndex(key.partition), Offset(key.offset), Offset(key.offset + 1)}})
            .empty())
      cluster_.Break("a worker has got a marker or an aborted record");
  }
  return cluster_.violation().empty();
}

}  // namespace conclave::cluster_sim
