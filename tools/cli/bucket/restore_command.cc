#include <algorithm>
#include <cstdint>
#include <iostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "client/admin/admin_client.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/health.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/confirmation.h"
#include "tools/cli/base/json.h"
#include "tools/cli/bucket/bucket_text.h"
#include "tools/cli/bucket/commands.h"
#include "tools/cli/bucket/lowered_offsets.h"
#include "tools/cli/bucket/repeated_check.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/cluster_access.h"

namespace conclave::tools {
namespace {

// Downloads take as long as they need, unless the operator has given --timeout.
constexpr Duration kRestoreTimeout = Duration::Seconds(24 * 3600);
constexpr Duration kSurveyTimeout = Duration::Seconds(15 * 60);

// Returns OK if every partition with a tier is served.
absl::Status CheckLoaded(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto status,
                   session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest()));
  for (const v1::HealthFinding& finding : status.findings()) {
    if (!finding.is_warning())
      return MakeError(v1::NOT_READY, absl::StrCat(finding.what(), " ", finding.cause()));
  }
  ASSIGN_OR_RETURN(const auto topics,
                   session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest()));
  v1::DescribeBrokerRequest request;
  request.set_with_logs(true);
  ASSIGN_OR_RETURN(const auto brokers,
                   session.Call(&client::AdminClient::DescribeBrokers, request));
  std::set<std::pair<std::string, int32_t>> led;
  for (const auto& [id, answer] : brokers) {
    if (!answer.ok()) continue;
    for (const v1::LogDescription& log : answer->logs()) {
      if (log.leader()) led.emplace(log.topic_id(), log.partition());
    }
  }
  for (const auto& topic : topics.topics()) {
    for (int32_t i = 0; i < topic.partitions_size(); ++i) {
      if (!led.contains({topic.topic_id(), i}))
        return MakeError(v1::NOT_READY, absl::StrCat(topic.name(), "-", i, " is not served yet"));
    }
  }
  return absl::OkStatus();
}

absl::Status LowerOffsetsOf(AdminSession& session, const std::string& name,
                            const v1::SetBucketResponse& restored,
                            std::vector<LoweredOffset>& done) {
  ASSIGN_OR_RETURN(const v1::GroupDescription group, session.DescribeGroup(name));
  RETURN_IF_ERROR(StatusFromError(group.error()));
  const std::vector<LoweredOffset> lowered = FindOffsetsToLower(group, restored);
  if (lowered.empty()) return absl::OkStatus();
  if (!group.members().empty()) {
    return MakeError(
        v1::NOT_READY,
        absl::StrCat(
            "the offsets of group ", name,
            " must be lowered. That is possible when the sessions of its members have ended"));
  }
  std::vector<v1::OffsetCommit> commits;
  for (const LoweredOffset& offset : lowered) {
    v1::OffsetCommit& commit = commits.emplace_back();
    commit.set_topic(offset.topic);
    commit.set_partition(offset.partition);
    commit.set_offset(offset.to);
    commit.set_leader_epoch(-1);
  }
  ASSIGN_OR_RETURN(const auto response, session.SetOffsets(name, std::move(commits)));
  for (const v1::OffsetCommitResult& result : response.offsets())
    RETURN_IF_ERROR(StatusFromError(result.error()));
  done.insert(done.end(), lowered.begin(), lowered.end());
  return absl::OkStatus();
}

absl::Status LowerOffsets(AdminSession& session, const v1::SetBucketResponse& restored,
                          std::vector<LoweredOffset>& done) {
  ASSIGN_OR_RETURN(const auto groups, session.ListGroups({}));
  if (!groups.failures.empty()) return groups.failures.begin()->second;
  absl::Status result;
  for (const v1::GroupListing& group : groups.response.groups())
    result.Update(LowerOffsetsOf(session, group.group(), restored, done));
  return result;
}

}  // namespace

bool ConfirmRestore(const RestoreOptions& options) {
  if (options.yes || options.is_rehearsal) return true;
  std::cerr << "A restore takes the bucket from the cluster that owns it. If that cluster still "
               "runs, it can never upload again.\n"
               "To try a restore without this effect, add --rehearse.\n";
  return AskForConfirmation();
}

int RestoreFromBucket(const Globals& globals, const ClusterAccess& access,
                      const RestoreOptions& options, std::ostream& out, Json* report) {
  const Duration timeout = Duration::Seconds(globals.timeout_seconds);
  v1::SetBucketRequest request;
  request.set_url(options.url);
  request.set_purpose(options.is_rehearsal ? v1::SetBucketRequest::REHEARSAL
                                           : v1::SetBucketRequest::RESTORE);
  std::cerr << "conclave: reading the backup in the bucket" << std::endl;
  const auto restored = AdminSession(access, std::max(timeout, kSurveyTimeout))
                            .Call(&client::AdminClient::SetBucket, request);
  if (!restored.ok()) return Report(restored.status());

  AdminSession session(access, timeout);
  std::vector<LoweredOffset> lowered;
  const absl::Status finished =
      RepeatUntilOk(globals.timeout_given ? timeout : kRestoreTimeout, [&] {
        RETURN_IF_ERROR(CheckLoaded(session));
        return LowerOffsets(session, *restored, lowered);
      });
  if (report != nullptr) *report = RestoreJson(*restored, lowered);
  if (!globals.json()) out << RestoreText(*restored, lowered, options.is_rehearsal) << std::flush;
  if (finished.ok()) return kDone;
  return Report(MakeError(
      ErrorCodeOf(finished),
      absl::StrCat(
          finished.message(),
          ". The brokers go on by themselves. Before producers start, lower the offsets of groups "
          "that are beyond the end of a partition; see 'conclave group describe'")));
}

}  // namespace conclave::tools
