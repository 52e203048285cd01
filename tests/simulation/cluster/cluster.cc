#include "tests/simulation/cluster/cluster.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/tier_reader.h"
#include "broker/log/segments/segment.h"
#include "broker/partition/testing/blocking_read.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/file_system.h"
#include "common/base/protobuf/printing.h"
#include "common/data/config/topic_config.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_conversion.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

namespace {

constexpr size_t kTailThatHidesNoSegment = 512;

// Every second seed runs all its faults with certificates and permissions.
control_sim::ControlPlane::Options SecuredIfOdd(control_sim::ControlPlane::Options options,
                                                uint64_t seed) {
  options.is_secured = options.is_secured || seed % 2 == 1;
  return options;
}

}  // namespace

Cluster::Cluster(uint64_t seed, const ControlPlane::Options& options)
    : random_(seed),
      plane_(random_, SecuredIfOdd(options, seed)),
      invariants_(plane_),
      clock_(plane_.scheduler()),
      executor_(plane_.scheduler(), clock_),
      transport_(plane_.network().Join("client")) {
  client::AdminClient::Options admin;
  admin.bootstrap = plane_.BrokerEndpoints();
  admin.timeout = Duration::Seconds(30);
  admin.attempt_timeout = Duration::Seconds(3);
  admin_ =
      std::make_unique<client::AdminClient>(admin, *transport_, executor_, random_.Fork("client"));
}

Cluster::~Cluster() { executor_.Stop(); }

bool Cluster::RunUntil(Duration limit, const std::function<bool()>& done) {
  const MonotonicTime end = scheduler().now() + limit;
  // Adds an event at the end, so that the time reaches it. The event may run long after this
  // function has returned.
  const auto over = std::make_shared<bool>(false);
  scheduler().At(end, [over] { *over = true; });
  while (violation().empty()) {
    if (done()) return true;
    if (*over || !scheduler().RunOne()) return false;
    CheckInvariants();
    if (other_ == nullptr) continue;
    other_->CheckInvariants();
    if (!other_->violation().empty()) Break(other_->violation());
  }
  return false;
}

void Cluster::CheckInvariants() {
  plane_.CheckAll();
  const std::string broken = invariants_.Check();
  if (!broken.empty()) Break(broken);
  if (const std::string stale = stale_leaders_.Check(); !stale.empty()) Break(stale);
}

const MetadataImage* Cluster::ActiveImage() const {
  const int active = plane_.Active();
  return active < 0 ? nullptr : &plane_.ImageOf(active);
}

std::string Cluster::CreateTopic(const std::string& name, int partitions, int replicas,
                                 const std::map<std::string, std::string>& configs) {
  const bool ready = RunUntil(Duration::Seconds(60), [this] {
    for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
      if (!plane_.IsServing(node) && !plane_.IsRetired(node)) return false;
    }
    return true;
  });
  if (!ready) return "the brokers did not become active";
  v1::CreateTopicsRequest request;
  v1::NewTopic* topic = request.add_topics();
  topic->set_name(name);
  topic->set_partitions(partitions);
  topic->set_replication_factor(replicas);
  for (const auto& [key, value] : configs) (*topic->mutable_configs())[key] = value;
  std::optional<absl::Status> created;
  admin_->CreateTopics(request, [&created](absl::StatusOr<v1::CreateTopicsResponse> response) {
    created = response.ok() ? StatusFromError(response->topics(0).error()) : response.status();
  });
  if (!RunUntil(Duration::Seconds(60), [&created] { return created.has_value(); })) {
    return "no answer to the creation";
  }
  return created->ok() ? WaitUntilLed(name, partitions) : Describe(*created);
}

std::string Cluster::WaitUntilLed(const std::string& topic, int partitions) {
  const bool led = RunUntil(Duration::Seconds(30), [&] {
    for (int i = 0; i < partitions; ++i) {
      if (LeaderOf(topic, i) < 0) return false;
    }
    return true;
  });
  return led ? "" : "not every partition has a leader: " + violation();
}

std::string Cluster::AddPartitions(const std::string& topic, int partitions) {
  v1::CreatePartitionsRequest request;
  request.set_topic(topic);
  request.set_partitions(partitions);
  std::optional<absl::Status> added;
  admin_->CreatePartitions(request, [&added](absl::StatusOr<v1::CreatePartitionsResponse> answer) {
    added = answer.status();
  });
  if (!RunUntil(Duration::Seconds(60), [&added] { return added.has_value(); })) {
    return "no answer to the addition of partitions";
  }
  return added->ok() ? WaitUntilLed(topic, partitions) : Describe(*added);
}

std::string Cluster::DeleteTopic(const std::string& name, bool purge) {
  v1::DeleteTopicsRequest request;
  request.add_names(name);
  request.add_topic_ids(IdOf(name, 0).topic.ToBytes());
  request.set_purge(purge);
  std::optional<absl::Status> deleted;
  admin_->DeleteTopics(request, [&deleted](absl::StatusOr<v1::DeleteTopicsResponse> response) {
    deleted = response.ok() ? StatusFromError(response->topics(0).error()) : response.status();
  });
  if (!RunUntil(Duration::Seconds(60), [&deleted] { return deleted.has_value(); })) {
    return "no answer to the deletion";
  }
  return deleted->ok() ? "" : Describe(*deleted);
}

std::string Cluster::UndeleteTopic(const v1::UndeleteTopicRequest& request) {
  std::optional<absl::Status> undeleted;
  admin_->UndeleteTopic(request, [&undeleted](const auto& answer) { undeleted = answer.status(); });
  if (!RunUntil(Duration::Seconds(60), [&undeleted] { return undeleted.has_value(); }))
    return "no answer to the undelete";
  return undeleted->ok() ? "" : Describe(*undeleted);
}

std::string Cluster::Alter(const std::string& topic,
                           const std::map<std::string, std::string>& configs) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  request.set_name(topic);
  for (const auto& [key, value] : configs) (*request.mutable_set())[key] = value;
  request.set_allow_deletion(true);
  std::optional<absl::Status> altered;
  admin_->AlterConfigs(request, [&altered](absl::StatusOr<v1::AlterConfigsResponse> response) {
    altered = response.status();
  });
  if (!RunUntil(Duration::Seconds(60), [&altered] { return altered.has_value(); })) {
    return "no answer to the change of settings";
  }
  return altered->ok() ? "" : Describe(*altered);
}

void Cluster::ConfigureLater(const std::string& broker, const std::string& key,
                             const std::string& value) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_BROKER);
  request.set_name(broker);
  (*request.mutable_set())[key] = value;
  admin_->AlterBrokerConfigs(request, [](const absl::StatusOr<v1::AlterConfigsResponse>&) {});
}

void Cluster::AlterLater(const std::string& topic,
                         const std::map<std::string, std::string>& configs) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  request.set_name(topic);
  for (const auto& [key, value] : configs) (*request.mutable_set())[key] = value;
  request.set_allow_deletion(true);
  admin_->AlterConfigs(request, [](const absl::StatusOr<v1::AlterConfigsResponse>&) {});
}

std::string Cluster::Reassign(const v1::ReassignPartitionsRequest& request) {
  std::optional<absl::Status> begun;
  admin_->ReassignPartitions(
      request, [&begun](const absl::StatusOr<v1::ReassignPartitionsResponse>& response) {
        begun = response.status();
      });
  if (!RunUntil(Duration::Seconds(60), [&begun] { return begun.has_value(); })) {
    return "no answer to the reassignment";
  }
  return begun->ok() ? "" : Describe(*begun);
}

void Cluster::ReassignLater(const v1::ReassignPartitionsRequest& request) {
  plane_.WriteTrace("reassign " + MessageAsText(request));
  admin_->ReassignPartitions(request, [](const absl::StatusOr<v1::ReassignPartitionsResponse>&) {});
}

std::string Cluster::ElectUncleanly(const std::string& topic, int partition) {
  v1::ElectLeadersRequest request;
  request.set_type(v1::ELECTION_TYPE_UNCLEAN);
  request.set_topic(topic);
  request.add_partitions(partition);
  std::optional<absl::Status> elected;
  admin_->ElectLeaders(request, [&elected](absl::StatusOr<v1::ElectLeadersResponse> response) {
    elected = response.ok() ? StatusFromError(response->partitions(0).error()) : response.status();
  });
  if (!RunUntil(Duration::Seconds(60), [&elected] { return elected.has_value(); })) {
    return "no answer to the election";
  }
  return elected->ok() ? "" : Describe(*elected);
}

void Cluster::DeleteRecords(
    const std::string& topic, int partition, Offset before,
    std::function<void(const absl::Status&, const v1::DeleteRecordsResult&)> done) {
  v1::DeleteRecordsRequest request;
  v1::DeleteRecordsPartition* asked = request.add_partitions();
  asked->set_topic(topic);
  asked->set_partition(partition);
  asked->set_before_offset(before.value());
  admin_->DeleteRecords(
      request, [done = std::move(done)](absl::StatusOr<v1::DeleteRecordsResponse> response) {
        if (!response.ok()) return done(response.status(), {});
        const v1::DeleteRecordsResult& result = response->partitions(0);
        done(StatusFromError(result.error()), result);
      });
}

const Topic* Cluster::FindTopic(const std::string& topic) const {
  for (int node = 0; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    const Topic* found = plane_.ImageOf(node).FindTopic(topic);
    if (found != nullptr) return found;
  }
  return nullptr;
}

PartitionId Cluster::IdOf(const std::string& topic, int partition) const {
  const Topic* found = FindTopic(topic);
  if (found == nullptr) return {};
  return {found->id, PartitionIndex(partition)};
}

const Partition* Cluster::StateOf(const std::string& topic, int partition) const {
  const MetadataImage* image = ActiveImage();
  return image == nullptr ? nullptr : image->FindPartition(IdOf(topic, partition));
}

int Cluster::LeaderOf(const std::string& topic, int partition) {
  const Partition* state = StateOf(topic, partition);
  if (state == nullptr || state->leader == kNoBroker) return -1;
  const int node = state->leader.value();
  if (!plane_.IsUp(node)) return -1;
  const broker::Replica* replica = plane_.FindReplica(node, IdOf(topic, partition));
  if (replica == nullptr || replica->leader() == nullptr) return -1;
  return replica->leader()->leader_epoch() == state->leader_epoch ? node : -1;
}

std::string Cluster::WhyNotWhole(const std::string& topic) {
  if (const std::string why = plane_.WhyNotWhole(); !why.empty()) return why;
  const Topic* found = ActiveImage()->FindTopic(topic);
  if (found == nullptr) return topic + " is not there";
  for (size_t i = 0; i < found->partitions.size(); ++i) {
    const int index = static_cast<int>(i);
    if (LeaderOf(topic, index) < 0)
      return topic + "-" + std::to_string(i) + " is not led: " + found->partitions[i].note;
    if (found->partitions[i].future() != nullptr)
      return topic + "-" + std::to_string(i) + " moves to another directory";
    for (const PartitionReplica& member : found->partitions[i].replicas) {
      const int node = member.broker.value();
      const broker::Replica* replica =
          plane_.IsUp(node) ? plane_.FindReplica(node, IdOf(topic, index)) : nullptr;
      if (replica != nullptr && !replica->damage() && found->partitions[i].InIsr(member.broker)) {
        continue;
      }
      return DescribeReplicas(topic, index);
    }
  }
  return "";
}

std::string Cluster::WhyNotEverythingIsWhole() {
  if (std::string why = plane_.WhyNotWhole(); !why.empty()) return why;
  for (const auto& [id, topic] : ActiveImage()->topics_including_deleted()) {
    if (topic->deletion) continue;
    if (std::string why = WhyNotWhole(topic->name); !why.empty()) return why;
  }
  return "";
}

std::string Cluster::DescribeReplicas(const std::string& topic, int partition) {
  std::string text = topic + "-" + std::to_string(partition);
  const Partition* state = StateOf(topic, partition);
  if (state == nullptr) return text + " is not known";
  for (const PartitionReplica& member : state->replicas) {
    text += "; broker " + ToString(member.broker);
    if (state->leader == member.broker) text += ", leader";
    if (!state->InIsr(member.broker)) text += ", not in sync";
    const int node = member.broker.value();
    const broker::Replica* replica =
        plane_.IsUp(node) ? plane_.FindReplica(node, IdOf(topic, partition)) : nullptr;
    if (replica == nullptr) {
      text += ": no log";
      continue;
    }
    const log::PartitionLog& log = replica->log();
    text += ": [" + ToString(log.log_start()) + ", " + ToString(log.log_end()) + "), durable to " +
            ToString(log.synced_offset()) + ", high watermark " +
            ToString(replica->high_watermark());
    if (replica->damage()) text += ", damaged";
  }
  if (state->leader == kNoBroker) text += "; " + state->note;
  return text;
}

std::optional<std::string> Cluster::FirstSegment(int node, const broker::Replica& replica) {
  const auto entries =
      plane_.DiskOf(node, plane_.DiskWith(node, replica)).List(replica.log().directory());
  if (!entries.ok() || replica.log().segment_count() < 2) return std::nullopt;
  for (const DirectoryEntry& entry : *entries) {  // Sorted by name, and therefore by offset.
    const auto base = log::ParseSegmentName(entry.name);
    if (base) return log::SegmentPath(replica.log().directory(), *base, ".log");
  }
  return std::nullopt;
}

bool Cluster::IsLastDamageOnDisk() {
  if (!last_damage_) return false;
  const auto& [node, disk, path, head] = *last_damage_;
  const auto bytes = ReadWholeFile(plane_.DiskOf(node, disk), path, UINT32_MAX);
  if (!bytes.ok()) return plane_.DiskOf(node, disk).DurableSize(path) > 0;
  return !head.empty() && bytes->starts_with(head);
}

bool Cluster::RotAtLeader(const std::string& topic, int partition) {
  // Records in memory would hide the damage. After the faults, nothing may be damaged any more.
  if (plane_.options().tail_bytes > kTailThatHidesNoSegment) return false;
  const int node = LeaderOf(topic, partition);
  if (node < 0 || IsLastDamageOnDisk()) return false;
  const PartitionId id = IdOf(topic, partition);
  const broker::Replica& replica = *plane_.FindReplica(node, id);
  SimFileSystem& disk = plane_.DiskOf(node, plane_.DiskWith(node, replica));
  const auto path = FirstSegment(node, replica);
  // Damages a byte after the header of the first batch, which only the checksum detects.
  const uint64_t byte = kBatchHeaderBytes + random_.Below(8);
  if (!path || disk.DurableSize(*path) <= byte) return false;
  Rotten rotten{node, id, plane_.DiskWith(node, replica), *path, ""};
  const auto bytes = ReadWholeFile(disk, *path, UINT32_MAX);
  // If the first batch has no records, the damaged byte is in the second batch.
  if (bytes.ok() && ParseBatchHeader(*bytes).count == 0)
    rotten.offset = ParseBatchHeader(*bytes).next_offset();
  const auto& configs = plane_.ImageOf(node).FindTopicIncludingDeleted(id.topic)->configs;
  if (configs.contains("min.insync.replicas") && configs.at("min.insync.replicas") == "1")
    rotten.copy = bytes.value_or("");
  const bool is_unreadable = random_.Chance(0.5);
  plane_.WriteTrace("a byte of " + *path + " of " + ControlPlane::NameOf(node) +
                    (is_unreadable ? " cannot be read any more" : " is changed"));
  if (is_unreadable) {
    disk.MakeUnreadable(*path, byte);
  } else {
    disk.FlipBits(*path, byte);
  }
  last_damage_ = {node, rotten.disk, *path,
                  ReadWholeFile(disk, *path, UINT32_MAX).value_or("").substr(0, byte + 1)};
  invariants_.ExpectDamage(node, id);
  rotten_.push_back(std::move(rotten));
  ReadRotten();
  return true;
}

void Cluster::ExpectLostCopies(int broker) {
  for (const PartitionId& id : plane_.ImageOf(broker).PartitionsOn(BrokerId(broker))) {
    invariants_.ExpectLostCopy(id);
    lost_copies_.insert(id);
  }
}

void Cluster::CutPowerAndDamageJournal(int broker, JournalDamage damage) {
  ExpectLostCopies(broker);
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) plane_.Crash(node);
  plane_.WriteTrace("the journal of " + ControlPlane::NameOf(broker) + " is damaged in way " +
                    std::to_string(static_cast<int>(damage)));
  DamageJournal(plane_.DiskOf(broker), damage);
}

void Cluster::CutOff(int broker, int first, int end) {
  plane_.WriteTrace("cut " + ControlPlane::NameOf(broker) + " from the nodes " +
                    std::to_string(first) + " to " + std::to_string(end - 1));
  for (int other = first; other < end; ++other) {
    if (other == broker) continue;
    plane_.wire().CutBothWays(ControlPlane::NameOf(broker), ControlPlane::NameOf(other));
  }
}

void Cluster::RestoreLastRottenReplica() {
  for (Rotten& rotten : rotten_) {
    if (rotten.copy.empty() || !plane_.IsUp(rotten.node) || ActiveImage() == nullptr) continue;
    const Partition* state = ActiveImage()->FindPartition(rotten.id);
    if (state == nullptr || !state->isr.empty() || !state->elr.empty() ||
        state->stopped_uncleanly != std::vector{BrokerId(rotten.node)} ||
        state->note.find(rotten.path) == std::string::npos)
      continue;
    plane_.WriteTrace("restore " + rotten.path + " from a copy");
    plane_.Kill(rotten.node);
    CHECK(WriteFileAtomically(plane_.DiskOf(rotten.node, rotten.disk), rotten.path,
                              std::exchange(rotten.copy, ""))
              .ok());
    plane_.Start(rotten.node);
  }
}

void Cluster::ReadRotten() {
  std::erase_if(rotten_, [this](const Rotten& rotten) {
    if (!plane_.IsUp(rotten.node)) return false;
    const broker::Replica* replica = plane_.FindReplica(rotten.node, rotten.id);
    if (replica == nullptr) return false;
    const Offset start = std::max(replica->log().log_start(), rotten.offset);
    return broker::ReadNow(*replica, start, 1, replica->log().log_end()).ok();
  });
}

void Cluster::Produce(int broker, const std::string& topic, int partition,
                      const std::vector<std::string>& values, v1::Acks acks, Duration timeout,
                      Answer answer) {
  v1::ProduceRequest request;
  request.set_acks(acks);
  request.set_timeout_ms(static_cast<int32_t>(timeout.milliseconds()));
  v1::ProducePartition* part = request.add_partitions();
  part->set_topic(topic);
  part->set_partition(partition);
  for (const std::string& value : values) part->add_records()->set_value(value);
  CallMethod(*transport_, ControlPlane::EndpointTextOf(broker), produce_methods::kProduce, request,
             {.deadline = scheduler().now() + timeout + Duration::Seconds(5)}, executor_,
             [this, topic, partition, acks,
              answer = std::move(answer)](absl::StatusOr<v1::ProduceResponse> response) {
               if (!response.ok()) return answer(response.status(), {});
               const v1::ProducePartitionResult& result = response->partitions(0);
               const absl::Status status = StatusFromError(result.error());
               if (status.ok() && acks == v1::ACKS_ALL) {
                 Acknowledged(topic, partition, Offset(result.base_offset()));
               }
               answer(status, result);
             });
}

bool Cluster::MayHavePolicy(const PartitionId& id, v1::FlushPolicy policy) const {
  for (int node = 0; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    const Partition* state = plane_.ImageOf(node).FindPartition(id);
    if (state != nullptr && state->flush_policy == policy) return true;
  }
  return false;
}

void Cluster::Acknowledged(const std::string& topic, int partition, Offset offset) {
  const Topic* found = FindTopic(topic);
  if (found != nullptr) acknowledged_in_[topic] = found->id;
  // The request was answered when all nodes had been killed and no node had read its metadata yet.
  if (!acknowledged_in_.contains(topic))
    return Break("acknowledged a record in a topic that does not exist");
  const PartitionId id{acknowledged_in_.at(topic), PartitionIndex(partition)};
  size_t synced = 0;
  if (found != nullptr && !MayHavePolicy(id, v1::FLUSH_POLICY_REPLICATED)) {
    const size_t replicas = found->partitions[static_cast<size_t>(partition)].ReplicasForMinIsr();
    synced = EffectiveMinInsyncReplicas(found->configs, replicas);
    if (synced > 2 && MayHavePolicy(id, v1::FLUSH_POLICY_QUORUM)) --synced;
  }
  const std::string broken = invariants_.Acknowledged(id, topic, offset, synced);
  if (!broken.empty()) Break(topic + "-" + std::to_string(partition) + ": " + broken);
}

void Cluster::CheckDeletedBelow(const PartitionId& id, Offset offset) {
  const Offset deleted = invariants_.DeletedBelow(id);
  if (offset <= deleted) return;
  Break("a client has skipped to offset " + ToString(offset) + " of " + ToString(id) +
        ", but no log has started after " + ToString(deleted));
}

std::optional<Offset> Cluster::EndOf(const std::string& topic, int partition) {
  const int leader = LeaderOf(topic, partition);
  if (leader < 0) return std::nullopt;
  return plane_.FindReplica(leader, IdOf(topic, partition))->high_watermark();
}

Offset Cluster::CommittedEndOf(const std::string& topic, int partition) {
  Offset end;
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    const broker::Replica* replica = plane_.FindReplica(node, IdOf(topic, partition));
    if (replica != nullptr) end = std::max(end, replica->high_watermark());
  }
  return end;
}

std::vector<std::optional<std::string>> Cluster::ReadAll(const std::string& topic, int partition) {
  std::vector<std::optional<std::string>> values;
  const int leader = LeaderOf(topic, partition);
  if (leader < 0) {
    Break("there is no leader for a partition of topic " + topic);
    return values;
  }
  const broker::Replica& replica = *plane_.FindReplica(leader, IdOf(topic, partition));
  // The copy of the store has no faults, and the cluster stands still meanwhile.
  bucket::BucketWorld copy;
  copy.store.objects() = plane_.bucket().objects();
  bucket::ObjectPartCache cache(copy.client, size_t{4} << 20);
  const bucket::TierReader uploaded({cache, replica.id(), replica.metadata().tier.pointer});
  const auto read_at = [&](Offset from) -> absl::StatusOr<log::LogRead> {
    if (from >= replica.reader().local_start())
      return replica.log().Read(from, size_t{1} << 20, replica.high_watermark());
    ASSIGN_OR_RETURN(bucket::TierRead found, copy.Wait(uploaded.Read(from, size_t{1} << 20)));
    return std::move(found.read);
  };
  Offset at = replica.reader().start();
  values.resize(static_cast<size_t>(at.value()));
  while (at < replica.high_watermark()) {
    const auto read = read_at(at);
    if (!read.ok() || read->batches.empty()) break;
    const auto run = CheckBatchRun(read->batches);
    for (const PlacedBatch& placed : *run) {
      google::protobuf::RepeatedPtrField<v1::Record> records;
      const absl::Status decoded = AppendRecords(
          read->batches.Sub(placed.position, static_cast<size_t>(placed.header.size_bytes())), at,
          records);
      if (!decoded.ok()) Break(Describe(decoded));
      for (const v1::Record& record : records) values.emplace_back(record.value());
    }
    at = read->next_offset;
  }
  return values;
}

}  // namespace conclave::cluster_sim
