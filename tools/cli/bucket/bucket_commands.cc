#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "client/admin/admin_client.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/retention_changes.h"
#include "common/network/bucket/bucket_url.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/errors.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/base/json.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/bucket/bucket_text.h"
#include "tools/cli/bucket/commands.h"
#include "tools/cli/bucket/repeated_check.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/cluster_access.h"

namespace conclave::tools {
namespace {

constexpr Duration kSetBucketTimeout = Duration::Seconds(120);
constexpr char kUrlHelp[] =
    "s3://BUCKET/PREFIX?region=REGION, s3://BUCKET/PREFIX?endpoint=https://HOST:PORT, or "
    "file:///DIRECTORY. The setting bucket.allowed of all brokers must allow it";

int PrintResult(const Globals& globals, const Json& json, const std::string& text) {
  if (globals.json()) PrintJson(json);
  if (!globals.json()) std::cout << text << std::flush;
  return kDone;
}

int ShowBucket(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto status = session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest());
    if (!status.ok()) return Report(status.status());
    PrintResult(globals, BucketStatusJson(*status), BucketStatusText(*status));
    return status->unknown_partitions() == 0 ? kDone : kRefused;
  });
}

absl::Status CheckFlushed(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto status,
                   session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest()));
  if (status.has_bucket() && status.unflushed() == 0) return absl::OkStatus();
  return MakeError(v1::NOT_READY, status.unflushed(),
                   " uploads of partitions or of the metadata have not finished",
                   status.findings().empty()
                       ? ". Records wait until all transactions before them have ended"
                       : ". " + status.findings(0).cause());
}

absl::Status Flush(const Globals& globals, AdminSession& session) {
  v1::AlterBucketRequest request;
  request.set_action(v1::AlterBucketRequest::FLUSH);
  RETURN_IF_ERROR(session.Call(&client::AdminClient::AlterBucket, request).status());
  return RepeatUntilOk(Duration::Seconds(globals.timeout_given ? globals.timeout_seconds : 3600),
                       [&session] { return CheckFlushed(session); });
}

absl::Status CheckComplete(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto status,
                   session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest()));
  if (!status.bucket().is_incomplete()) return absl::OkStatus();
  return MakeError(v1::STORAGE_ERROR,
                   "the new records are uploaded, but the bucket may lack older objects; see "
                   "'conclave bucket status'");
}

absl::Status CheckAllGroupsAreInBackup(AdminSession& session) {
  ASSIGN_OR_RETURN(const auto status,
                   session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest()));
  if (status.cut().omitted_groups() == 0) return absl::OkStatus();
  return MakeError(v1::POLICY_VIOLATION, "the backup has no room for the offsets of the ",
                   status.cut().omitted_groups(),
                   " large groups. Remove unused groups with 'conclave group delete', and run "
                   "'conclave bucket flush'");
}

// Returns lines that name the topics without a backup. Otherwise a user could take a successful
// 'flush' or 'verify' for a backup of all topics.
std::string AskForTopicsWithoutBackup(AdminSession& session) {
  const auto status = session.Call(&client::AdminClient::GetBucket, v1::GetBucketRequest());
  return status.ok() ? TopicsWithoutBackupText(*status)
                     : "'conclave bucket status' names the topics without a backup.\n";
}

int FlushBucket(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    absl::Status result = Flush(globals, session);
    // After a repair, a broker needs some seconds to find all objects again.
    if (result.ok())
      result = RepeatUntilOk(Duration::Seconds(globals.timeout_seconds),
                             [&session] { return CheckComplete(session); });
    if (result.ok()) result = CheckAllGroupsAreInBackup(session);
    if (!result.ok()) return Report(result);
    return PrintResult(globals, {{"flushed", true}},
                       "The metadata, and the committed records of all tiered and compacted "
                       "topics, are uploaded.\n"
                       "Before you remove the cluster, run 'conclave bucket verify' to check that "
                       "the bucket still has the earlier uploads.\n" +
                           AskForTopicsWithoutBackup(session));
  });
}

// Returns the sum of all responses.
absl::StatusOr<v1::VerifyBucketResponse> VerifyAll(const Globals& globals, AdminSession& session,
                                                   bool repairs) {
  v1::VerifyBucketResponse all;
  v1::VerifyBucketRequest request;
  request.set_repairs(repairs);
  for (;;) {
    ASSIGN_OR_RETURN(const auto response,
                     session.Call(&client::AdminClient::VerifyBucket, request));
    all.set_bytes(all.bytes() + response.bytes());
    all.mutable_problems()->MergeFrom(response.problems());
    if (!response.has_next()) break;
    std::cerr << "conclave: " << SizeText(all.bytes()) << " are checked" << std::endl;
    *request.mutable_position() = response.next();
  }
  if (!repairs || all.problems().empty()) return all;
  for (const std::string& problem : all.problems())
    std::cerr << "conclave: repairing " << Printable(problem) << std::endl;
  RETURN_IF_ERROR(Flush(globals, session));
  return VerifyAll(globals, session, /*repairs=*/false);
}

int MoveBucket(const Globals& globals, const std::string& url) {
  // A URL with a password must not reach the audit log.
  if (const auto parsed = bucket::BucketUrl::Parse(url); !parsed.ok())
    return Report(parsed.status());
  return WithSession(globals, [&](AdminSession& session) -> int {
    AdminSession patient(session.access(),
                         Duration::Seconds(globals.timeout_given ? globals.timeout_seconds : 900));
    v1::SetBucketRequest request;
    request.set_url(url);
    request.set_purpose(v1::SetBucketRequest::MOVE);
    std::cerr << "conclave: checking that all objects are at the new address" << std::endl;
    absl::Status result = patient.Call(&client::AdminClient::SetBucket, request).status();
    if (!result.ok()) return Report(result);
    // Uploads that were running have gone to the old address.
    std::cerr << "conclave: the cluster uses the new address. Keep the old one until this command "
                 "has succeeded"
              << std::endl;
    result = Flush(globals, session);
    if (result.ok()) result = patient.Call(&client::AdminClient::SetBucket, request).status();
    if (!result.ok()) return Report(result);
    // The broker has compared only the sizes, and the operator may delete the old copy next.
    const auto verified = VerifyAll(globals, session, /*repairs=*/false);
    if (!verified.ok()) return Report(verified.status());
    if (!verified->problems().empty())
      return Report(MakeError(v1::STORAGE_ERROR,
                              "the cluster uses the new address, but cannot read ",
                              Printable(verified->problems(0)),
                              ". Keep the old copy. Copy the objects that 'conclave bucket verify' "
                              "names again, and repeat this command"));
    return PrintResult(globals, {{"url", url}},
                       "The cluster uses " + url + ", which has all objects.\n");
  });
}

int VerifyBucket(const Globals& globals, bool repairs) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto all = VerifyAll(globals, session, repairs);
    if (!all.ok()) return Report(all.status());
    const uint64_t bytes = all->bytes();
    const auto& problems = all->problems();
    if (problems.empty()) {
      if (const absl::Status has_all = CheckAllGroupsAreInBackup(session); !has_all.ok())
        return Report(has_all);
    }
    std::string text = absl::StrCat(SizeText(bytes), " of records are correct.\n",
                                    AskForTopicsWithoutBackup(session));
    Json listed = Json::Array();
    for (const std::string& problem : problems) {
      absl::StrAppend(&text, "Cannot read ", Printable(problem), "\n");
      listed.Add(problem);
    }
    if (!problems.empty())
      text += repairs
                  ? "'conclave bucket status' shows how to go on.\n"
                  : "'conclave bucket verify --repair' uploads again what the disks still have.\n";
    PrintResult(globals, {{"bytes", bytes}, {"problems", listed}}, text);
    return problems.empty() ? kDone : kRefused;
  });
}

int UnsetBucket(const Globals& globals, bool allow_deletion) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::AlterBucketRequest request;
    request.set_action(v1::AlterBucketRequest::UNSET);
    request.set_allow_deletion(allow_deletion);
    const auto response = session.Call(&client::AdminClient::AlterBucket, request);
    if (allow_deletion ? response.ok() : ErrorCodeOf(response.status()) == v1::POLICY_VIOLATION)
      std::cerr << "conclave: warning: " << kLinksFollowDeletions << ".\n";
    if (!response.ok()) return Report(response.status());
    return PrintResult(
        globals, {{"url", Json()}},
        "The cluster has no bucket now. The objects in the former one are unchanged.\n");
  });
}

int SetOrRestore(const Globals& globals, const RestoreOptions& options, bool restores) {
  // A URL with a password must not reach the audit log.
  if (const auto url = bucket::BucketUrl::Parse(options.url); !url.ok())
    return Report(url.status());
  const auto access = FindCluster(globals);
  if (!access.ok()) return ReportNoCluster(access.status());
  if (const absl::Status shown = restores ? PreviewRestore(*access, options) : absl::OkStatus();
      !shown.ok())
    return Report(shown);
  if (restores && !ConfirmRestore(options)) return kRefused;
  Json report = {{"url", options.url}};
  const int code = restores ? RestoreFromBucket(globals, *access, options, std::cout, &report)
                            : SetBucket(globals, *access, options.url, std::cout);
  if (code == kDone && globals.json()) PrintJson(report);
  return code;
}

}  // namespace

int SetBucket(const Globals& globals, const ClusterAccess& access, const std::string& url,
              std::ostream& out) {
  v1::SetBucketRequest request;
  request.set_url(url);
  AdminSession session(access, globals.timeout_given ? Duration::Seconds(globals.timeout_seconds)
                                                     : kSetBucketTimeout);
  const auto response = session.Call(&client::AdminClient::SetBucket, request);
  if (!response.ok()) return Report(response.status());
  if (globals.json()) return kDone;
  out << "The cluster keeps its metadata, committed offsets and compacted topics in " << url
      << ".\nFor the records of other topics, run 'conclave topic alter NAME --set "
         "remote.storage.enable=true'."
      << std::endl;
  return kDone;
}

void AddBucketCommands(Command& app, const Globals& globals, Run& run) {
  Command* bucket = app.AddGroup(
      "bucket", "Keep old records and a backup in an object store, and restore from it");
  const auto options = std::make_shared<RestoreOptions>();
  const auto repairs = std::make_shared<bool>(false);
  const auto add = [&](const char* name, const char* help, Run action) {
    Command* command = bucket->AddCommand(name, help);
    command->OnParsed([&run, action] { run = action; });
    return command;
  };
  add("set", "Give the cluster an unused bucket, after all brokers have tested it",
      [&globals, options] { return SetOrRestore(globals, *options, false); })
      ->AddOption("url", options->url, kUrlHelp)
      ->ValueName("URL")
      ->Required();
  add("status", "Show what the bucket has and lacks, and which topics have no backup",
      [&globals] { return ShowBucket(globals); });
  add("flush", "Upload everything now, and wait until the bucket has it",
      [&globals] { return FlushBucket(globals); });
  add("verify", "Download everything that a restore needs, and check it",
      [&globals, repairs] { return VerifyBucket(globals, *repairs); })
      ->AddFlag("--repair", *repairs,
                "Write lost or damaged objects again, as far as the disks have their records");
  add("move", "Use a new address of the bucket, which must have all its objects",
      [&globals, options] { return MoveBucket(globals, options->url); })
      ->AddOption("url", options->url, kUrlHelp)
      ->ValueName("URL")
      ->Required();
  Command* restore =
      add("restore",
          "Fill a new cluster with the topics, users and offsets in the bucket of a lost one",
          [&globals, options] { return SetOrRestore(globals, *options, true); });
  restore->AddOption("url", options->url, kUrlHelp)->ValueName("URL")->Required();
  restore->AddFlag("--rehearse", options->is_rehearsal,
                   "Only read the bucket, so that its owner can go on using it");
  restore->AddOption("--exclude-from-cut", options->excluded_from_cut, kExcludeFromCutHelp)
      ->ValueName("NAME")
      ->OneValuePerUse()
      ->Check(Utf8Text());
  restore->AddFlag("--newest-offsets", options->uses_newest_offsets, kNewestOffsetsHelp);
  restore
      ->AddFlag("--rewind-groups", options->may_rewind_groups,
                "If no cut is consistent, let all groups start at their first records")
      ->Excludes(restore->OptionNamed("--newest-offsets"));
  restore->OptionNamed("--exclude-from-cut")->Excludes(restore->OptionNamed("--newest-offsets"));
  restore->AddFlag("--allow-deletion", options->allow_deletion,
                   "Purge the topics that this cluster has already");
  restore->AddFlag("--yes", options->yes, "Do not ask for confirmation");
  add("unset", "Stop using the bucket. Its objects stay, but this cluster cannot use them again",
      [&globals, options] { return UnsetBucket(globals, options->allow_deletion); })
      ->AddFlag("--allow-deletion", options->allow_deletion,
                "Continue even if some records are only in the bucket. Records that one replica "
                "lacks on its disk may then be deleted on the others, too");
}

}  // namespace conclave::tools
