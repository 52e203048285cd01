#include <algorithm>
#include <cstdint>
#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "client/admin/admin_client.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/health.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/confirmation.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/base/json.h"
#include "tools/cli/bucket/bucket_text.h"
#include "tools/cli/bucket/commands.h"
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
      return MakeError(v1::NOT_READY, finding.what(), " ", finding.cause());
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
        return MakeError(v1::NOT_READY, topic.name(), "-", i, " is not served yet");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckCoordinators(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto groups, session.ListGroups({}));
  return groups.failures.empty() ? absl::OkStatus() : groups.failures.begin()->second;
}

// The restored topics may be open to everybody, although they were protected before.
absl::Status WarnIfInsecure(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto health,
                   session.Call(&client::AdminClient::GetHealth, v1::GetHealthRequest()));
  for (const v1::HealthFinding& finding : health.findings()) {
    if (finding.problem() == v1::HEALTH_PROBLEM_INSECURE)
      std::cerr << "conclave: warning: " << finding.what() << ": " << finding.cause() << ". "
                << finding.next_step() << std::endl;
  }
  return absl::OkStatus();
}

// Returns nullopt if the cluster has been restored from this bucket already.
absl::StatusOr<std::optional<v1::SetBucketResponse>> BeginRestore(AdminSession& session,
                                                                  const RestoreOptions& options,
                                                                  bool is_preview = false) {
  ASSIGN_OR_RETURN(const auto status,
                   session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest()));
  const v1::BucketRecord& present = status.bucket();
  if (present.url() == options.url && !present.is_restoring() &&
      present.is_rehearsal() == options.is_rehearsal &&
      (present.owner() > 1 || present.is_rehearsal()))
    return std::nullopt;
  v1::SetBucketRequest request;
  request.set_url(options.url);
  request.set_allow_deletion(options.allow_deletion);
  *request.mutable_cut() = CutChoiceOf(options.excluded_from_cut, options.uses_newest_offsets);
  request.mutable_cut()->set_may_rewind_groups(options.may_rewind_groups);
  request.set_purpose(is_preview             ? v1::SetBucketRequest::PREVIEW
                      : options.is_rehearsal ? v1::SetBucketRequest::REHEARSAL
                                             : v1::SetBucketRequest::RESTORE);
  std::cerr
      << "conclave: reading the backup in the bucket. If this command is interrupted, repeat it"
      << std::endl;
  ASSIGN_OR_RETURN(auto restored, session.Call(&client::AdminClient::SetBucket, request));
  return std::optional(std::move(restored));
}

std::string RestoredGroupsText(const v1::SetBucketResponse& restored,
                               const RestoreOptions& options) {
  return CutConsequences(restored.cut(),
                         CutChoiceOf(options.excluded_from_cut, restored.uses_newest_offsets())) +
         "If the old cluster was the destination of a link, its copied topics and groups are only "
         "as new as the link's cut. That cut is older than the cut of this restore, and the backup "
         "does not "
         "record it. Choose the checkpoint of a Flink job by the link's cut.\n";
}

}  // namespace

absl::Status PreviewRestore(const ClusterAccess& access, const RestoreOptions& options) {
  if (options.yes || options.is_rehearsal) return absl::OkStatus();
  AdminSession session(access, kSurveyTimeout);
  ASSIGN_OR_RETURN(const auto plan, BeginRestore(session, options, /*is_preview=*/true));
  if (plan)
    std::cerr << RestoredGroupsText(*plan, options)
              << "For newer offsets, see --exclude-from-cut and --newest-offsets.\n";
  return absl::OkStatus();
}

bool ConfirmRestore(const RestoreOptions& options) {
  if (options.is_rehearsal) return true;
  std::cerr << "Retention continues at once, and deletes the records that have expired since the "
               "loss, also in the bucket. To read those, use --rehearse.\n";
  std::cerr << "Stop all consumers that can reach this cluster before the restore. One that has "
               "survived the loss can commit its old position, and its group then skips records.\n";
  if (options.yes) return true;
  std::cerr << "A restore takes the bucket from the cluster that owns it. If that cluster still "
               "runs, it can never upload again.\n"
               "To try a restore without this effect, add --rehearse.\n";
  return AskForConfirmation();
}

int RestoreFromBucket(const Globals& globals, const ClusterAccess& access,
                      const RestoreOptions& options, std::ostream& out, Json* report) {
  const Duration timeout = Duration::Seconds(globals.timeout_seconds);
  AdminSession patient(access, std::max(timeout, kSurveyTimeout));
  const auto begun = BeginRestore(patient, options);
  if (!begun.ok()) return Report(begun.status());
  const v1::SetBucketResponse* restored = begun->has_value() ? &**begun : nullptr;
  // The operator needs these warnings even if the command is interrupted during the downloads.
  if (restored != nullptr)
    (globals.json() ? std::cerr : out) << RestoredGroupsText(*restored, options) << std::flush;

  AdminSession session(access, timeout);
  const absl::Status finished =
      RepeatUntilOk(globals.timeout_given ? timeout : kRestoreTimeout, [&] {
        RETURN_IF_ERROR(CheckLoaded(session));
        RETURN_IF_ERROR(CheckCoordinators(session));
        return WarnIfInsecure(session);
      });
  if (report != nullptr)
    *report = restored != nullptr ? RestoreJson(*restored)
                                  : Json{{"url", options.url}, {"has_begun_earlier", true}};
  if (!globals.json())
    out << (restored != nullptr
                ? RestoreText(*restored, options.is_rehearsal)
                : "The cluster has been restored from this bucket already, so this command has no "
                  "report. 'conclave bucket status' names the topics without a backup, and "
                  "'conclave group describe' shows where a group continues.\n")
        << std::flush;
  if (finished.ok()) return kDone;
  return Report(
      MakeError(ErrorCodeOf(finished), finished.message(),
                ". The cluster goes on with the restore. Repeat this command to wait for it"));
}

}  // namespace conclave::tools
