#include "controller/core/leadership/isr_changes.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/leadership/leadership_plan.h"
#include "controller/core/placement/moves.h"

namespace conclave::controller {
namespace {

// Returns the flush policy that a partition gets when its ISR has synced all committed records.
// `configs` are its topic's settings. LeaderReplica::WantedPolicy() must agree.
v1::FlushPolicy WantedFlushPolicy(const ConfigMap& configs, const Partition& partition) {
  return UsesSyncQuorum(configs) && partition.isr.size() >= 3 && !partition.IsMoving()
             ? v1::FLUSH_POLICY_QUORUM
             : v1::FLUSH_POLICY_FSYNC;
}

// Checks the change of one partition in a request.
class IsrChange {
 public:
  IsrChange(const MetadataImage& image, const ReplicaReports& reports, BrokerId proposer,
            const v1::PartitionAlteration& proposal)
      : image_(image), reports_(reports), proposer_(proposer), proposal_(proposal) {}

  // Returns the partition after the change. The partition epoch increases even if the proposed ISR
  // equals the current one. A leader uses this to make sure that its earlier proposals can no
  // longer take effect.
  absl::StatusOr<Partition> Check() {
    RETURN_IF_ERROR(Locate());
    RETURN_IF_ERROR(CheckEpochs());
    auto after = proposal_.hand_over() ? HandOver() : WithProposedIsr();
    if (!after.ok()) return after.status();
    after->partition_epoch = before_->partition_epoch + 1;
    MaybeFinishMove(image_, id_, *after);
    if (IsSynced()) after->flush_policy = WantedFlushPolicy(configs(), *after);
    return after;
  }

  const PartitionId& id() const { return id_; }

 private:
  absl::Status Locate() {
    const auto topic = TopicId::FromBytes(proposal_.topic_id());
    if (!topic || image_.FindTopicIncludingDeleted(*topic) == nullptr) {
      return MakeError(v1::UNKNOWN_TOPIC_ID, "topic ", topic ? topic->ToString() : "(no id)",
                       " does not exist; it may have been deleted");
    }
    id_ = {*topic, PartitionIndex(proposal_.partition())};
    before_ = image_.FindPartition(id_);
    if (before_ == nullptr) {
      return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ",
                       image_.FindTopicIncludingDeleted(*topic)->name, " has no partition ",
                       proposal_.partition());
    }
    name_ = absl::StrCat(image_.FindTopicIncludingDeleted(*topic)->name, "-", id_.index.value());
    return absl::OkStatus();
  }

  absl::StatusOr<Partition> WithProposedIsr() const {
    RETURN_IF_ERROR(CheckMembers());
    Partition after = *before_;
    if (IsSynced()) after.flush_policy = v1::FLUSH_POLICY_FSYNC;
    ChangeIsr(after, ProposedIsr(), Minimum());
    if (std::ranges::any_of(proposal_.new_isr(), &v1::IsrMember::is_future))
      EndDirectoryMove(image_, id_, after);
    return after;
  }

  // Returns the partition with another leader: an eligible member of the ISR, or else of the ELR.
  // Both have all committed records.
  absl::StatusOr<Partition> HandOver() const {
    const auto may_lead = [this](BrokerId id, bool in) {
      return in && id != before_->leader && image_.IsEligible(id, *before_);
    };
    Partition after = *before_;
    after.leader = kNoBroker;
    for (const PartitionReplica& replica : before_->replicas) {
      if (may_lead(replica.broker, before_->InIsr(replica.broker))) {
        after.leader = replica.broker;
        break;
      }
      if (after.leader == kNoBroker && may_lead(replica.broker, before_->InElr(replica.broker))) {
        after.leader = replica.broker;
      }
    }
    if (after.leader == kNoBroker) {
      return MakeError(v1::ELIGIBLE_LEADERS_NOT_AVAILABLE, "only broker ", before_->leader.value(),
                       " can lead ", name_);
    }
    if (!before_->InIsr(after.leader)) ChangeIsr(after, {after.leader}, Minimum());
    after.leader_epoch = before_->leader_epoch + 1;
    return after;
  }

  const ConfigMap& configs() const { return image_.FindTopicIncludingDeleted(id_.topic)->configs; }

  // Returns true if each replica that stays electable has synced all committed records.
  bool IsSynced() const {
    return proposal_.synced() && !proposal_.hand_over() && !IsUnsyncedAcknowledged(configs()) &&
           ProposedIsr().size() >= Minimum();
  }

  size_t Minimum() const {
    return EffectiveMinInsyncReplicas(configs(), before_->ReplicasForMinIsr());
  }

  v1::NodeHint LeaderHint() const {
    v1::NodeHint hint;
    hint.set_node_id(before_->leader.value());
    hint.set_epoch(before_->leader_epoch.value());
    const Broker* leader = image_.FindBroker(before_->leader);
    if (leader != nullptr) hint.set_endpoint(leader->endpoint);
    return hint;
  }

  absl::Status CheckEpochs() const {
    const LeaderEpoch epoch(proposal_.leader_epoch());
    const std::string both =
        absl::StrCat("leader epoch ", epoch.value(), " of ", name_, " is not the current one, ",
                     before_->leader_epoch.value());
    if (epoch < before_->leader_epoch) {
      return MakeError(v1::FENCED_LEADER_EPOCH,
                       absl::StrCat(both, ": there has been another election"), LeaderHint());
    }
    if (epoch > before_->leader_epoch) {
      return MakeError(v1::UNKNOWN_LEADER_EPOCH,
                       absl::StrCat(both, ": this epoch does not exist yet"), LeaderHint());
    }
    if (before_->leader != proposer_) {
      return MakeError(v1::NOT_LEADER_OR_FOLLOWER,
                       absl::StrCat("broker ", proposer_.value(), " does not lead ", name_,
                                    ", but broker ", before_->leader.value(), " does"),
                       LeaderHint());
    }
    if (PartitionEpoch(proposal_.partition_epoch()) != before_->partition_epoch) {
      return MakeError(v1::INVALID_UPDATE_VERSION, name_, " is at partition epoch ",
                       before_->partition_epoch.value(), ", but the proposal is based on epoch ",
                       proposal_.partition_epoch(), "; wait for the metadata and propose again");
    }
    return absl::OkStatus();
  }

  absl::Status CheckMembers() const {
    std::set<BrokerId> seen;
    for (const v1::IsrMember& member : proposal_.new_isr()) {
      const BrokerId id(member.broker_id());
      if (member.is_future()) {
        RETURN_IF_ERROR(CheckFuture(id, BrokerEpoch(member.broker_epoch())));
        continue;
      }
      if (!seen.insert(id).second || !before_->HasReplica(id)) {
        return MakeError(v1::INVALID_REQUEST, "the ISR proposed for ", name_, " names broker ",
                         id.value(),
                         before_->HasReplica(id) ? " twice" : ", which has no replica of it");
      }
      RETURN_IF_ERROR(CheckEligible(id, BrokerEpoch(member.broker_epoch())));
    }
    if (!seen.contains(proposer_)) {
      return MakeError(v1::INVALID_REQUEST, "the ISR proposed for ", name_,
                       " does not contain its leader, broker ", proposer_.value());
    }
    return absl::OkStatus();
  }

  absl::Status CheckFuture(BrokerId id, BrokerEpoch epoch) const {
    if (before_->future() != nullptr && before_->future()->broker == id)
      return CheckEligible(FutureIdOf(id), epoch);
    return MakeError(v1::INVALID_REQUEST, "broker ", id.value(), " has no future replica of ",
                     name_);
  }

  // `member` is the id of a broker or of its future replica.
  absl::Status CheckEligible(BrokerId member, BrokerEpoch epoch) const {
    const BrokerId id = BrokerOf(member);
    const auto ineligible = [&](std::string why) {
      return MakeError(v1::INELIGIBLE_REPLICA, "broker ", id.value(), " cannot join the ISR of ",
                       name_, ": ", std::move(why));
    };
    const Broker* broker = image_.FindBroker(id);
    if (broker == nullptr) return ineligible("it is not registered");
    if (broker->epoch != epoch) {
      return ineligible(absl::StrCat("it acknowledged records under broker epoch ", epoch.value(),
                                     ", but its current epoch is ", broker->epoch.value()));
    }
    if (broker->fenced) return ineligible("it is fenced");
    if (!broker->IsOnline(before_->DirectoryOn(member)))
      return ineligible("its directory is offline");
    // A member of the ISR may stay while it is stopping. Otherwise a proposal that only removes
    // another member would fail.
    if (broker->stopping && !before_->InIsr(member)) return ineligible("it is stopping");
    // Only the controller knows that this follower's log is damaged. The leader still counts it as
    // caught up.
    if (member == id && !before_->InIsr(id) && reports_.IsDamaged(id, id_))
      return ineligible("its log is damaged");
    return absl::OkStatus();
  }

  std::vector<BrokerId> ProposedIsr() const {
    std::vector<BrokerId> isr;
    for (const v1::IsrMember& member : proposal_.new_isr()) isr.emplace_back(member.broker_id());
    return before_->InAssignmentOrder(isr);
  }

  const MetadataImage& image_;
  const ReplicaReports& reports_;
  const BrokerId proposer_;
  const v1::PartitionAlteration& proposal_;
  PartitionId id_;
  const Partition* before_ = nullptr;
  // The partition's name for messages, such as "topic-3".
  std::string name_;
};

void FillResult(const Partition& partition, v1::PartitionAlterationResult& result) {
  result.set_leader(partition.leader.value());
  result.set_leader_epoch(partition.leader_epoch.value());
  result.set_partition_epoch(partition.partition_epoch.value());
  for (BrokerId broker : partition.isr) result.add_isr(broker.value());
}

}  // namespace

absl::StatusOr<Change<v1::AlterPartitionResponse>> AlterPartition(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::AlterPartitionRequest& request, Now now) {
  const BrokerId proposer(request.broker_id());
  const auto broker = FindIncarnation(image, proposer, BrokerEpoch(request.broker_epoch()));
  if (!broker.ok()) return broker.status();
  Change<v1::AlterPartitionResponse> change;
  BatchBuilder builder(now.wall);
  std::set<PartitionId> changed;
  for (const v1::PartitionAlteration& proposal : request.partitions()) {
    v1::PartitionAlterationResult& result = *change.response.add_partitions();
    result.set_topic_id(proposal.topic_id());
    result.set_partition(proposal.partition());
    IsrChange isr_change(image, reports, proposer, proposal);
    auto after = isr_change.Check();
    if (after.ok() && changed.contains(isr_change.id())) {
      after = MakeError(v1::INVALID_REQUEST, "the request changes this partition twice");
    }
    if (!after.ok()) {
      *result.mutable_error() = ErrorFromStatus(after.status());
      continue;
    }
    FillResult(*after, result);
    changed.insert(isr_change.id());
    AddChange(image, isr_change.id(), *std::move(after), builder);
  }
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
