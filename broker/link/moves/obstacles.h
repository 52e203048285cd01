#ifndef CONCLAVE_BROKER_LINK_MOVES_OBSTACLES_H_
#define CONCLAVE_BROKER_LINK_MOVES_OBSTACLES_H_

#include <string>
#include <vector>

#include "broker/link/sync/local_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "broker/link/sync/source_ends.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"
#include "common/data/metadata/link_state.h"

namespace conclave::link {

// Collects what keeps topics or groups from moving to this cluster. Its functions compare two
// observations of the source that are a second apart.
struct Obstacles {
  // Adds at most one obstacle for a topic.
  void CheckTopic(const std::string& name, const LinkedTopic& topic,
                  const std::vector<SourceEnd>& before, const std::vector<SourceEnd>& after,
                  const CopyReports& copies, const LinkState& links);
  // Adds at most one obstacle for a group. It may be missing from both observations.
  void CheckGroup(const std::string& name, const CopiedGroups& before, const CopiedGroups& after,
                  const SourceEnds& ends);
  // Adds an obstacle if a stopped share group may get finished records again. Adds only a warning
  // if the operator accepts that, or if the group has already moved.
  void CheckFinishedRecords(const std::string& name, const CopiedGroup& group,
                            bool accepts_repeats);
  // Adds an obstacle if the group has not read records of the source that precede the copy.
  void CheckGroupStart(const std::string& name, const CopiedGroup& group,
                       const LinkedTopics& topics, const SourceEnds& ends, const LinkState& links);

  // Sets the fields `obstacles` and `warnings`, with at most 100 texts each.
  template <class Response>
  void AddTo(Response& response) const {
    for (const std::string& text : Shortened(obstacles)) response.add_obstacles(text);
    for (const std::string& text : Shortened(warnings)) response.add_warnings(text);
  }
  static std::vector<std::string> Shortened(std::vector<std::string> texts);

  std::vector<std::string> obstacles;
  std::vector<std::string> warnings;
};

// Returns a text that asks the operator to give a share group its settings.
std::string DescribeMissingGroupSettings(const std::string& name);

// Returns a text that says which records a forced promotion of the topic may leave behind.
std::string DescribePossibleLoss(const std::string& name, const LinkedTopic& topic,
                                 const CopyReports& copies);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MOVES_OBSTACLES_H_
