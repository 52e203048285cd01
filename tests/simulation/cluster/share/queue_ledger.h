#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_LEDGER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_LEDGER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/share_session.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"

namespace conclave::cluster_sim {

// Checks what the members of a share group see. It knows only what clients can know; the simulation
// of one share partition also checks locks and delivery counts exactly.
class QueueLedger {
 public:
  static constexpr char kGroup[] = "queue";
  static constexpr char kDeadLetters[] = "dead-letters";
  static constexpr int kDeliveryLimit = 4;

  struct Key {
    std::string topic;
    int32_t partition = 0;
    int64_t offset = 0;

    friend auto operator<=>(const Key&, const Key&) = default;
  };

  // The references must outlive this object.
  QueueLedger(Cluster& cluster, Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  // The member has asked for the record at `asked_at` or later.
  void Delivered(const Key& key, const std::string& value, int32_t count, MonotonicTime asked_at);
  // Chooses the acknowledgement that the member then sends. Some records always fail.
  v1::AcknowledgeType Decide(const Key& key, Random& random);
  // Kafka's protocol also confirms an acknowledgement of a record that another member has finished.
  void Confirmed(const Key& key, v1::AcknowledgeType type, bool is_kafka);

  // Call this when the group has finished the partition.
  // `counted` is the sum of the totals that the cluster reports.
  void CheckFinal(const std::string& topic, int partition, int64_t counted);
  std::vector<Key> DeliveredIn(const std::string& topic) const;

 private:
  struct Entry {
    std::string value;
    bool was_accepted = false;
    MonotonicTime finished_at = MonotonicTime::Never();
    std::optional<v1::AcknowledgeType> confirmed;
  };

  void Require(bool holds, const char* violation, const Key& key);

  Cluster& cluster_;
  Coverage& coverage_;
  std::map<Key, Entry> entries_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_LEDGER_H_
