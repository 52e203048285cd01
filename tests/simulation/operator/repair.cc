#include "tests/simulation/operator/repair.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "common/data/config/cluster_settings.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::operator_sim {
namespace {

void ResetSettings(const MetadataImage image, RandomOperator& admin) {
  for (const auto& [broker, settings] : image.broker_configs()) {
    std::string text;
    for (const auto& [key, value] : settings) {
      if (ClusterSettings().Find(key)->scope != SettingScope::kTopicDefault ||
          key == "default.replication.factor")
        absl::StrAppend(&text, "unset: '", key, "' ");
    }
    if (text.empty()) continue;
    admin.Insist(admin_methods::kAlterBrokerConfigs.name,
                 absl::StrCat(text, "allow_deletion: true name: '", broker, "'"));
  }
  for (const auto& [key, value] : image.ConfigsOfGroup(kShareGroup)) {
    if (!key.starts_with("share.")) continue;
    admin.Insist(admin_methods::kAlterGroupConfigs.name,
                 absl::StrCat("allow_deletion: true name: '", kShareGroup, "' unset: '", key, "'"));
  }
}

// Returns the first error.
absl::Status UndeleteAndElect(const MetadataImage image, Model& model, RandomOperator& admin) {
  absl::Status status;
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    status.Update(
        admin.Send(admin_methods::kUndeleteTopic.name,
                   absl::StrCat("allow_loss: true topic_id: ", BytesText(id.ToBytes()), " name: '",
                                image.FindTopicIncludingDeleted(id)->deletion->name,
                                "' new_name: 'old-", id.ToString(), "'")));
  }
  for (const PartitionId& id : image.PartitionsLedBy(kNoBroker)) {
    if (!model.MayNeedUncleanElection(id)) continue;
    status.Update(admin.Send(admin_methods::kElectLeaders.name,
                             absl::StrCat("type: ELECTION_TYPE_UNCLEAN topic: '",
                                          image.FindTopicIncludingDeleted(id.topic)->name,
                                          "' partitions: ", id.index.value())));
  }
  return status;
}

}  // namespace

void Repair(World& world, Model& model, RandomOperator& admin, Machines& machines) {
  world.plane().WriteTrace("repair everything");
  machines.StartAll();
  machines.AddVoters();
  ResetSettings(world.image(), admin);
  world.Await("the cluster does not recover", [&] {
    machines.StartAll();
    for (int node = 0; node < world.plane().nodes(); ++node) {
      if (world.plane().IsStopping(node)) return std::string("a broker is still stopping");
    }
    const absl::Status helped = UndeleteAndElect(world.image(), model, admin);
    return helped.ok() ? world.WhyNotWhole() : Describe(helped);
  });
}

}  // namespace conclave::operator_sim
