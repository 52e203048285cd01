#include "tests/simulation/cluster/kafka/kafka_workload.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace conclave::cluster_sim {
namespace {

constexpr int kKafkaMembers = 2;
constexpr int kMigratingMembers = 3;

template <class Member>
bool IsGroupSettled(const GroupLedger& ledger, const std::deque<Member>& members) {
  std::vector<GroupLedger::Owned> owned;
  for (const Member& member : members) owned.push_back(member.owned());
  return ledger.IsSettled(owned);
}

}  // namespace

KafkaWorkload::KafkaWorkload(Cluster& cluster, const Random& random, Recorder& recorder,
                             Coverage& coverage, const std::string& topic, int partitions,
                             bool migrates)
    : classic_ledger_("classic", partitions, coverage),
      polling_ledger_("polling", partitions, coverage),
      migrating_ledger_("migrating", partitions, coverage) {
  const auto client = [&](const char* kind, int number) -> KafkaClient& {
    return clients_.emplace_back(cluster, random, absl::StrCat(kind, "-", number), topic);
  };
  for (int i = 0; i < partitions; ++i) {
    producers_.emplace_back(client("kafka-producer", i), recorder, coverage, i);
  }
  consumers_.emplace_back(client("kafka-consumer", 0), recorder, coverage, partitions);
  for (int i = 0; i < kKafkaMembers; ++i) {
    classic_members_.emplace_back(client("classic-member", i), classic_ledger_, assignments_);
    polling_members_.emplace_back(client("polling-member", i), polling_ledger_, owners_);
  }
  for (int i = 0; migrates && i < kMigratingMembers; ++i)
    migrating_members_.emplace_back(client("migrating-member", i), migrating_ledger_,
                                    migrating_owners_);
}

KafkaWorkload::~KafkaWorkload() {
  for (KafkaClient& client : clients_) client.host().executor().Stop();
}

std::vector<std::string> KafkaWorkload::Names() {
  std::vector<std::string> names;
  for (KafkaClient& client : clients_) names.push_back(client.host().name());
  return names;
}

void KafkaWorkload::Stop() {
  for (KafkaProducer& producer : producers_) producer.Stop();
  for (ClassicKafkaMember& member : classic_members_) member.Calm();
  for (PollingKafkaMember& member : polling_members_) member.Calm();
  for (MigratingKafkaMember& member : migrating_members_) member.Calm();
}

std::string KafkaWorkload::WhatIsLeft() {
  if (!std::ranges::all_of(producers_, &KafkaProducer::idle)) return "a producer still waits";
  if (!consumers_.front().IsAtEnd()) return "the consumer has not read everything";
  if (!IsGroupSettled(classic_ledger_, classic_members_)) return "the classic group is not stable";
  if (!IsGroupSettled(polling_ledger_, polling_members_))
    return "the group of KIP-848 is not stable";
  if (!migrating_members_.empty() && !IsGroupSettled(migrating_ledger_, migrating_members_))
    return "the group that changes its protocol is not stable";
  return "";
}

}  // namespace conclave::cluster_sim
