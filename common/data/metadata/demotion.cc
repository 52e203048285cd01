#include "common/data/metadata/demotion.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/config/demotion_config.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave {
namespace {

// A reassignment ends only when all replicas that stay are in the ISR.
bool WaitsOnlyForDemoted(const MetadataImage& image, const Partition& partition) {
  return partition.IsReassigned() &&
         std::ranges::all_of(partition.Target(), [&](const PartitionReplica& replica) {
           return partition.InIsr(replica.broker) || IsDemoted(image, partition, replica.broker);
         });
}

}  // namespace

bool IsDemotedByOperator(const MetadataImage& image, BrokerId broker) {
  const auto& settings = image.ConfigsOf(broker);
  const auto found = settings.find(kBrokerDemoted);
  return found != settings.end() && found->second == "true";
}

bool IsDemoted(const MetadataImage& image, const Partition& partition, BrokerId broker) {
  const Broker* found = image.FindBroker(broker);
  const BrokerDirectory* directory =
      found == nullptr ? nullptr : found->FindDirectory(partition.DirectoryOn(broker));
  return directory != nullptr && directory->is_demoted;
}

bool MustStayOutOfIsr(const MetadataImage& image, TopicId topic, const Partition& partition,
                      BrokerId broker) {
  if (!IsDemoted(image, partition, broker) || partition.leader == broker ||
      partition.leader == kNoBroker)
    return false;
  if (partition.Stays(broker) && WaitsOnlyForDemoted(image, partition)) return false;
  size_t others = 0;
  std::set<std::string> racks;
  for (const BrokerId member : partition.isr) {
    if (member == broker || !image.IsEligible(member, partition)) continue;
    if (image.FindBroker(member)->FindDirectory(partition.DirectoryOn(member))->cannot_write)
      continue;
    ++others;
    racks.insert(image.FindBroker(member)->rack);
  }
  const size_t minimum = EffectiveMinInsyncReplicas(image.FindTopicIncludingDeleted(topic)->configs,
                                                    partition.ReplicasForMinIsr());
  return others >= std::max<size_t>(minimum, 2) &&
         (racks.size() > 1 || racks.contains(image.FindBroker(broker)->rack));
}

std::string HowToEndDemotion(const MetadataImage& image, BrokerId broker) {
  if (IsDemotedByOperator(image, broker))
    return "Run 'conclave broker demote " + std::to_string(broker.value()) + " --undo'";
  return "Repair the slow broker, or accept its delays for now with 'conclave config set "
         "broker.demotion.min.delay.ms=0'";
}

}  // namespace conclave
