#ifndef CONCLAVE_TOOLS_CLI_GROUP_OFFSET_LIST_H_
#define CONCLAVE_TOOLS_CLI_GROUP_OFFSET_LIST_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/types/ids.h"
#include "conclave/v1/group.pb.h"

namespace conclave::tools {

struct ListedOffset {
  Offset offset;
  // With this leader epoch, a consumer notices that the log was truncated below the offset.
  std::optional<LeaderEpoch> epoch = std::nullopt;

  bool operator==(const ListedOffset&) const = default;
};
using OffsetList = std::map<PartitionIndex, ListedOffset>;

// Parses a text such as "0:120,1:87@3", in which 3 is a leader epoch. Returns nullopt for any other
// form, for a negative number, and for a partition that occurs twice.
std::optional<OffsetList> ParseOffsetList(std::string_view text);

// Returns the offsets that a group has for `topic`. For a share group, these are its start offsets.
OffsetList OffsetsOfTopic(const v1::GroupDescription& group, const std::string& topic);

// Returns the commands that undo a change of the `changed` partitions. `before` has the
// offsets that the group had committed for the topic. With `creates_share_group`, the commands also
// work after the deletion of a share group.
std::vector<std::string> UndoCommands(const std::string& group, const std::string& topic,
                                      const OffsetList& before, const OffsetList& changed,
                                      bool creates_share_group = false);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_OFFSET_LIST_H_
