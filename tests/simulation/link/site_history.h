#ifndef CONCLAVE_TESTS_SIMULATION_LINK_SITE_HISTORY_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_SITE_HISTORY_H_

#include <map>
#include <string>
#include <vector>

#include "broker/group/records.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"
#include "conclave/internal/link_records.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/compacted_history.h"

namespace conclave::link_sim {

// Names a partition in both clusters, in which its topic has different ids.
struct Place {
  std::string topic;
  int partition = 0;

  std::string text() const { return topic + "-" + std::to_string(partition); }
  friend auto operator<=>(const Place&, const Place&) = default;
};

// Remembers the metadata, the records and the offsets of groups that a cluster has committed.
class SiteHistory : private control_sim::ControlPlane::Observer {
 public:
  struct Log {
    cluster_sim::CompactedHistory committed;
    Offset end;
    // Unlike `end`, this does not fall when the log is truncated.
    Offset highest_end;
    // The offset after the last record that a producer has seen acknowledged.
    Offset acknowledged_end;
    std::map<LeaderEpoch, Offset> rewinds;
    std::map<std::string, group::StoredOffset> groups;
  };

  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void OnMetadata(const MetadataImage& previous) = 0;
    // The history has the batch already.
    virtual void OnBatch(const Place& place, const BatchHeader& header) = 0;
    // The history still has the previous offset.
    virtual void OnOffset(const Place& place, const std::string& group,
                          const group::StoredOffset& offset) = 0;
  };

  explicit SiteHistory(cluster_sim::Cluster& cluster);

  // Call this before the cluster runs.
  void SetListener(Listener& listener) { listener_ = &listener; }

  const MetadataImage& image() const { return image_; }
  // Returns the partitions of all topics that are neither internal nor deleted.
  std::vector<Place> Places() const;
  // The next functions return empty values for a topic that does not exist.
  PartitionId IdOf(const Place& place) const;
  Log& LogOf(const Place& place) { return logs_[IdOf(place)]; }
  const v1::LinkedPartitionRecord& CopyOf(const Place& place) const {
    return image_.links().CopyOf(IdOf(place));
  }
  Offset DeletedBelow(const Place& place) {
    return cluster_.invariants().DeletedBelow(IdOf(place));
  }
  bool IsCompacted(const Place& place) const;

  // Reports that a group is about to commit the ends of all logs. All records that exist now count
  // as the results of its work.
  void NoteCommit(const std::string& group);
  // Returns the log ends below which the results of a committed offset lie.
  std::map<Place, Offset> ResultsOf(const std::string& group, const Place& place,
                                    Offset offset) const;

  // Expects that records of `epoch` or later replace those from `end` on.
  void Truncate(const Place& place, Offset end, LeaderEpoch epoch);

 private:
  void OnImage(int node, const MetadataImage& image) override;
  void OnActive(int, Term) override {}
  void AddBatch(const PartitionId& id, const BatchHeader& header, const Buffer& batch);
  void AddGroupRecord(const RecordView& record);

  cluster_sim::Cluster& cluster_;
  Listener* listener_ = nullptr;
  MetadataImage image_;
  std::map<PartitionId, Log> logs_;
  std::map<std::tuple<std::string, PartitionId, Offset>, std::map<PartitionId, Offset>> results_;
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_SITE_HISTORY_H_
