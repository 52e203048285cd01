#ifndef CONCLAVE_BROKER_LINK_PROMOTION_PROMOTION_OBSTACLES_H_
#define CONCLAVE_BROKER_LINK_PROMOTION_PROMOTION_OBSTACLES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "broker/link/sync/source_ends.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/link_state.h"

namespace conclave::link {

// Collects obstacles: messages that say why a topic cannot be promoted, or why a group cannot move
// to this cluster. Its functions compare two observations of the source that are a second apart.
struct PromotionObstacles {
  // Adds at most one reason why the topic cannot be promoted to `obstacles`.
  void CheckTopic(const std::string& name, const LinkedTopic& topic,
                  const std::vector<SourceEnd>& before, const std::vector<SourceEnd>& after,
                  const MirrorReports& copies, const LinkState& links);
  // Adds at most one reason why the group cannot move to `obstacles`. The group may be missing from
  // `before` and `after`.
  void CheckGroup(const std::string& name, const MirroredGroups& before,
                  const MirroredGroups& after, const SourceEnds& ends);
  // Blocks the move of a stopped share group if this cluster may redeliver records that the group
  // has finished at the source. Adds only a warning if the operator accepts that, or if the group
  // has already moved.
  void CheckFinishedRecords(const std::string& name, const MirroredGroup& group,
                            bool accepts_repeats);
  // Blocks the move if the group still has unread records at the source below the first offset of
  // the mirror.
  void CheckGroupStart(const std::string& name, const MirroredGroup& group,
                       const LinkedTopics& topics, const SourceEnds& ends,
                       const MirrorReports& copies, const LinkState& links);

  // Names the partitions with records in which the source reports no start offset for a share
  // group.
  void CheckQuietPartitions(const std::string& name, const MirroredGroup& group,
                            const SourceEnds& ends, bool accepts_repeats);

  // Sets the fields `obstacles` and `warnings`, with at most 100 texts each.
  template <class Response>
  void AddTo(Response& response) const {
    for (const std::string& text : Shortened(obstacles)) response.add_obstacles(text);
    for (const std::string& text : Shortened(warnings)) response.add_warnings(text);
  }
  static std::vector<std::string> Shortened(std::vector<std::string> texts);

  std::vector<std::string> obstacles;
  std::vector<std::string> warnings;
  // See v1::PromoteLinkRequest and v1::PromoteLinkResponse.
  int64_t quiet_ms = 0;
  bool has_seen_writes = false;
};

// Returns false if the group has committed the source's end in each partition of its topics that
// has records.
bool HasUnreadRecords(const MirroredGroup& group, const SourceEnds& ends);

// Returns a message for each partition in which the group's committed offset lies beyond the end of
// its leader epoch. An operator must then choose the offset; see LowerTruncatedCommits().
std::vector<std::string> DescribeUnclearOffsets(const std::string& name,
                                                const MirroredGroup& group);

// Returns a text if the group has read further at the source in a promoted topic; otherwise "".
std::string DescribeOffsetLeftBehind(const std::string& name, const MirroredGroup& group);

// Returns a text if the topic has records in a bucket that lacks objects, or that this cluster only
// reads in a rehearsal; otherwise "".
std::string DescribeLostObjects(const MetadataImage& image, TopicId id);

// Returns a text that says which records a forced promotion of the topic may leave behind.
std::string DescribePossibleLoss(const std::string& name, const LinkedTopic& topic,
                                 const MirrorReports& copies);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_PROMOTION_PROMOTION_OBSTACLES_H_
