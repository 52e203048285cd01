#ifndef CONCLAVE_BROKER_LINK_SYNC_CUT_QUEUE_H_
#define CONCLAVE_BROKER_LINK_SYNC_CUT_QUEUE_H_
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/link/source/source_groups.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/source_ends.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/link/linked_topics.h"

namespace conclave::link {

// The offsets of the source's groups at one time (docs/decisions/0101-consistent-cuts.md).
struct SourceCut {
  WallTime read_at;
  // The partitions before the offsets were read. No group needs records below their log starts.
  SourceEnds before = {};
  SourceGroups groups = {};
  // The partitions after the offsets were read. They have the results of the groups' work.
  SourceEnds after = {};
  // The id at the source of each topic in `after`.
  std::map<std::string, TopicId> topic_ids = {};
  std::vector<std::string> uncopied_topics = {};
  // A partition that may lack results of this cut: the operator has excluded it, or it is being
  // copied again.
  std::string lagging = {};
};

// Keeps the cuts of a link until the mirrors have reached their ends. It has no I/O, and keeps at
// most four cuts. Not thread-safe.
class CutQueue {
 public:
  // Adds the newest cut, and sets its field `before`.
  void Add(SourceCut cut);
  // Chooses the newest cut whose ends all mirrors have reached.
  void Advance(const LinkedTopics& topics, const MirrorReports& copies,
               const v1::CutChoice& choice);

  // These methods return nullptr if there is no such cut. The result is valid until the next
  // change.
  const SourceCut* consistent() const { return consistent_ ? &*consistent_ : nullptr; }
  const SourceCut* newest() const { return waiting_.empty() ? consistent() : &waiting_.back(); }
  // Returns all cuts, so that the caller can lower their offsets.
  std::vector<SourceCut*> All();
  // The name of a partition for which the oldest waiting cut waits; empty if none waits.
  const std::string& held_back_by() const { return held_back_by_; }

 private:
  std::optional<SourceCut> consistent_;
  // The oldest cut stays, so that a slow mirror reaches it at last. The two newest ones stay for an
  // operator who excludes the slow partition.
  std::deque<SourceCut> waiting_;
  std::string held_back_by_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_CUT_QUEUE_H_
