#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_GROUPS_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_GROUPS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/source/source_client.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// The name of a topic and the number of a partition.
using SourcePartition = std::pair<std::string, int32_t>;

struct SourceGroup {
  struct Commit {
    int64_t offset = 0;
    std::string metadata;
    // For a share group: the number of unfinished records (KIP-1226); negative if it is unknown.
    int64_t lag = -1;
    // For a share group: the number of records after its start offset that need no further
    // delivery. See RefineShareGroups().
    std::optional<int64_t> finished_after = std::nullopt;
    // True if a share group has no start offset, as in Kafka before its first acknowledgement.
    // `offset` is then 0, so that the group skips nothing.
    bool is_unknown = false;
    // The leader epoch that a consumer has committed with the offset; -1 if there is none.
    int32_t leader_epoch = -1;
    // The offset that the source has stored, if LowerTruncatedCommits() has lowered `offset`.
    std::optional<int64_t> lowered_from = std::nullopt;
  };

  bool has_members = false;
  // True if no member has ever joined the group, because its consumers assign partitions
  // themselves.
  bool has_only_offsets = false;
  bool is_share_group = false;
  // Classic groups have no settings, and old sources do not know the request for them.
  bool can_have_settings = false;
  // The result of reading the group from the source. After an error, `offsets` may be incomplete.
  absl::Status error;
  // The committed offsets, or the start offsets of a share group.
  std::map<SourcePartition, Commit> offsets;
};
using SourceGroups = std::map<std::string, SourceGroup>;

struct GroupQuery {
  std::function<bool(const std::string&)> selects_group;
  std::function<bool(const std::string&)> selects_topic;
  // If this is true, a group gets an error while a transaction may still change its offsets
  // (KIP-447).
  bool requires_stable = false;
  bool selects_only_share_groups = false;
};

// Returns the selected groups that the link may describe, by their names. Returns an error if the
// list of groups may be incomplete. The metadata of `source` must be fresh.
Future<absl::StatusOr<SourceGroups>> ReadGroups(SourceClient& source, GroupQuery query);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_GROUPS_H_
