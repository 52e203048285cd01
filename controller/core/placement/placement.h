#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_PLACEMENT_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_PLACEMENT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic.h"

namespace conclave::controller {

// Chooses brokers for new replicas, from the eligible brokers of an image. If there are too few of
// them, a new partition also gets replicas on registered brokers that are down.
//
// Leaders and replicas are balanced first within the topic, then within the cluster; ties are
// broken at random. Before all that, each replica goes to a rack with the fewest replicas of its
// partition (see RackRule). Decommissioned brokers get no replicas.
class Placement {
 public:
  explicit Placement(const MetadataImage& image);

  // Returns the number of eligible brokers that are not decommissioned.
  size_t broker_count() const;
  // Returns the number of registered brokers that are not decommissioned.
  size_t registered_count() const { return candidates_.size(); }

  // Selects the topic whose replicas the following calls spread evenly; nullptr means a new topic.
  void BeginTopic(const Topic* topic);

  // Returns the brokers of each new partition, the leader first. `replicas` must not exceed
  // registered_count(), and broker_count() must not be 0. `topic` is the topic that gets the
  // partitions, or nullptr for a new one. The result counts as load in later calls.
  std::vector<std::vector<BrokerId>> Place(size_t partitions, size_t replicas, Random& random,
                                           const Topic* topic = nullptr);

  // Returns a new assignment with `replicas` brokers for an existing partition. Keeps the current
  // brokers (`present`), except those in `gone`. New brokers first fill the vacated positions;
  // further ones are appended. Returns nullopt if there are too few eligible brokers.
  std::optional<std::vector<BrokerId>> Replace(const std::vector<BrokerId>& present,
                                               const std::set<BrokerId>& gone, size_t replicas,
                                               Random& random);

 private:
  struct Candidate {
    BrokerId broker;
    bool is_down = false;
    bool is_demoted = false;
    size_t rack = 0;
    size_t leaders = 0;
    size_t replicas = 0;
    // The numbers of leaders and replicas within the current topic.
    size_t topic_leaders = 0;
    size_t topic_replicas = 0;
    // True if the current partition already has a replica on this broker, or must not get one.
    bool chosen = false;
  };

  ptrdiff_t ReplicasInRack(const Candidate& candidate) const;
  Candidate* Find(BrokerId broker);
  // Chooses the candidate for the current partition, and increases its load.
  void Assign(Candidate& candidate, bool leads);
  Candidate& ChooseLeader(Random& random);
  Candidate& ChooseFollower(Random& random);
  std::vector<BrokerId> PlaceOne(size_t replicas, Random& random);
  // Counts the replicas and preferred leaders of an existing topic.
  void Count(const Topic& topic);

  std::map<BrokerId, size_t> racks_;
  std::vector<Candidate> candidates_;
  // The racks that the current partition uses. The list is short, so it is searched linearly.
  std::vector<size_t> used_racks_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_PLACEMENT_H_
