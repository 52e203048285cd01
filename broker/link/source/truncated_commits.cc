#include "broker/link/source/truncated_commits.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/link/source/source_client.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/kafka/messages/offset_for_leader_epoch.h"
#include "common/data/redrive/handled_offsets.h"

namespace conclave::link {
namespace {

struct CommitsInPartition {
  int32_t current_epoch = 0;
  std::vector<SourceGroup*> groups;
};
using CommitsByPartition = std::map<SourcePartition, CommitsInPartition>;

// Removes the partitions that it has checked from `commits`.
Future<absl::Status> CheckCommitsOfEpoch(SourceClient& source, std::string leader, int32_t epoch,
                                         CommitsByPartition& commits) {
  kafka::OffsetForLeaderEpochRequest request;
  request.replica_id = -1;
  for (const auto& [key, partition] : commits) {
    if (request.topics.empty() || request.topics.back().topic != key.first)
      request.topics.emplace_back().topic = key.first;
    request.topics.back().partitions.push_back({key.second, partition.current_epoch, epoch});
  }
  CO_ASSIGN_OR_RETURN(const auto response, co_await source.Call(leader, std::move(request), 3, 4));
  for (const auto& topic : response.topics) {
    for (const auto& answer : topic.partitions) {
      if (answer.error_code != kafka::ErrorCode::kNone) continue;
      const auto checked = commits.extract({topic.topic, answer.partition});
      if (!checked || answer.end_offset < 0) continue;
      for (SourceGroup* group : checked.mapped().groups) {
        SourceGroup::Commit& commit = group->offsets.at(checked.key());
        commit.metadata =
            LimitRedriveRanges(Offset(commit.offset), commit.metadata, Offset(answer.end_offset));
        if (commit.offset <= answer.end_offset) continue;
        commit.lowered_from = commit.lowered_from.value_or(commit.offset);
        commit.offset = answer.end_offset;
        commit.metadata.clear();
      }
    }
  }
  co_return absl::OkStatus();
}

}  // namespace

Future<bool> LowerTruncatedCommits(SourceClient& source, SourceGroups& groups) {
  std::map<std::string, std::map<int32_t, CommitsByPartition>> by_leader;
  for (auto& [name, group] : groups) {
    for (const auto& [key, commit] : group.offsets) {
      // The link stores no offset in a partition without a leader.
      const auto leader = source.metadata()->GetLeader(key.first, "", key.second);
      if (!leader.ok() || commit.leader_epoch < 0 || commit.leader_epoch >= leader->epoch) continue;
      CommitsInPartition& partition = by_leader[leader->endpoint][commit.leader_epoch][key];
      partition.current_epoch = leader->epoch;
      partition.groups.push_back(&group);
    }
  }
  for (auto& [leader, epochs] : by_leader) {
    absl::Status status;
    for (auto& [epoch, commits] : epochs) {
      if (status.ok()) status = co_await CheckCommitsOfEpoch(source, leader, epoch, commits);
      for (const auto& [key, unchecked] : commits) {
        const absl::Status error =
            MakeError(v1::NOT_READY, "the source has not reported whether ", key.first, "-",
                      key.second, " was truncated", status.ok() ? "" : ": ", status.message());
        for (SourceGroup* group : unchecked.groups) group->error.Update(error);
      }
    }
  }
  co_return true;
}

}  // namespace conclave::link
