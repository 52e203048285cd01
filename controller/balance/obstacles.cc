#include "controller/balance/obstacles.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "controller/balance/cluster_model.h"

namespace conclave::controller {

namespace {

constexpr size_t kMaxExamples = 3;
constexpr char kSeeHealth[] = "See 'conclave cluster health'";

// The cause and the next step.
using Texts = std::pair<std::string, std::string>;

std::string GoneTimeText(const BalanceConfig& config) {
  const int64_t seconds = config.gone_time.milliseconds() / 1000;
  const bool in_minutes = seconds >= 120 && seconds % 60 == 0;
  return absl::StrCat(in_minutes ? seconds / 60 : seconds, in_minutes ? " minutes" : " s",
                      " (balance.broker.gone.ms)");
}

Texts TextsOfMissing(const Broker& broker, const BalanceConfig& config) {
  const int id = broker.id.value();
  if (broker.fenced) {
    return {absl::StrCat("broker ", id,
                         " is down. Its replicas are replaced when it has been down for ",
                         GoneTimeText(config)),
            absl::StrCat("Start it. If it will not return, 'conclave broker decommission ", id,
                         "' replaces its replicas now and removes it")};
  }
  if (std::ranges::any_of(broker.directories, &BrokerDirectory::offline)) {
    return {absl::StrCat("a directory of broker ", id,
                         " is offline. Its replicas are replaced when it has been offline for ",
                         GoneTimeText(config)),
            kSeeHealth};
  }
  return {absl::StrCat("broker ", id, " or one of its directories is stopping or does not answer"),
          kSeeHealth};
}

std::string DiskLimitText(v1::MoveReason reason, const Broker& subject,
                          const BalanceConfig& config) {
  if (reason == v1::MOVE_REASON_REPAIR ||
      (reason == v1::MOVE_REASON_DECOMMISSION && subject.fenced))
    return absl::StrCat(std::max(config.max_disk_percent, ClusterModel::kRepairPercent), " %");
  const bool leaves_margin = reason == v1::MOVE_REASON_FULL_DISK ||
                             reason == v1::MOVE_REASON_LEADERS || reason == v1::MOVE_REASON_LOAD;
  if (!leaves_margin) return absl::StrCat(config.max_disk_percent, " %");
  return absl::StrCat(config.max_disk_percent - BalanceConfig::kFillMarginPercent,
                      " % (balance.disk.max.percent minus ", BalanceConfig::kFillMarginPercent,
                      ")");
}

Texts TextsOf(v1::MoveReason reason, Obstacles::Cause cause, const Broker& subject,
              const BalanceConfig& config) {
  using Cause = Obstacles::Cause;
  const int broker = subject.id.value();
  switch (cause) {
    case Cause::kNoLeader:
      return {"the partitions have no leader from which to copy", kSeeHealth};
    case Cause::kNotInSync:
      return {"other replicas of the partitions are not in sync", kSeeHealth};
    case Cause::kNotCompared:
      return {
          absl::StrCat("broker ", broker, " may have acknowledged records that the leaders lack"),
          absl::StrCat("Start it, or give those records up with 'conclave broker decommission ",
                       broker, "'")};
    case Cause::kPlacedByHand:
      return {"an operator has placed the replicas by hand",
              "To let the balancer move them, run 'conclave topic reassign TOPIC --automatic'"};
    case Cause::kOtherMove:
      return {"the partitions have other moves, which must end first",
              "Wait for them, or cancel them with 'conclave topic reassign TOPIC --cancel'"};
    case Cause::kTooFewBrokers:
      return {"every other usable broker already has a replica of these partitions",
              "Start another broker, end a demotion if 'conclave broker list' shows one, or lower "
              "the number of replicas with 'conclave topic reassign "
              "TOPIC --replicas N'"};
    case Cause::kNoRoom:
      return {absl::StrCat("no suitable disk has room below the limit of ",
                           DiskLimitText(reason, subject, config),
                           ", with four times log.dir.free.bytes.min left free"),
              "End a demotion if 'conclave broker list' shows one. Add a broker or a disk, delete "
              "records, or raise balance.disk.max.percent"};
    case Cause::kBrokerMissing:
      break;
  }
  return TextsOfMissing(subject, config);
}

}  // namespace

std::string PartitionName(const MetadataContents& metadata, const PartitionId& id) {
  return absl::StrCat(metadata.topics->at(id.topic)->name, "-", id.index.value());
}

std::vector<v1::BlockedMoves> Obstacles::Describe(const MetadataContents& metadata,
                                                  const BalanceConfig& config) const {
  std::vector<v1::BlockedMoves> all;
  for (const auto& [key, partitions] : groups_) {
    const auto& [reason, broker, cause] = key;
    v1::BlockedMoves& blocked = all.emplace_back();
    blocked.set_reason(reason);
    blocked.set_broker_id(broker.value());
    std::tie(*blocked.mutable_cause(), *blocked.mutable_next_step()) =
        TextsOf(reason, cause, metadata.brokers.at(broker), config);
    const auto is_deleted = [&](const PartitionId& id) {
      return metadata.topics->at(id.topic)->deletion.has_value();
    };
    if (std::ranges::any_of(partitions, is_deleted)) {
      blocked.mutable_next_step()->append(
          ". Partitions with ~deleted in their names belong to deleted topics; 'conclave topic "
          "delete NAME --purge --id ID' removes them");
    }
    blocked.set_partitions(static_cast<int32_t>(partitions.size()));
    for (size_t i = 0; i < std::min(partitions.size(), kMaxExamples); ++i)
      blocked.add_examples(PartitionName(metadata, partitions[i]));
  }
  return all;
}

Obstacles Obstacles::LackOfCapacity() const {
  Obstacles lack = *this;
  std::erase_if(lack.groups_, [](const auto& group) {
    const auto& [reason, broker, cause] = group.first;
    return reason != v1::MOVE_REASON_DECOMMISSION ||
           (cause != Cause::kTooFewBrokers && cause != Cause::kNoRoom);
  });
  return lack;
}

}  // namespace conclave::controller
