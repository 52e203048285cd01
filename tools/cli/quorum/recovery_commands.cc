#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/entropy.h"
#include "common/base/random/random.h"
#include "common/data/config/group_config.h"
#include "common/data/config/retention_changes.h"
#include "common/data/identity/identity.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/confirmation.h"
#include "tools/cli/base/shell_word.h"
#include "tools/cli/base/time_parser.h"
#include "tools/cli/quorum/commands.h"
#include "tools/cli/session/admin_session.h"
#include "tools/storage/lost_changes.h"
#include "tools/storage/quorum_recovery.h"
#include "tools/storage/regained_access.h"

namespace conclave::tools {
namespace {

struct RecoverArguments {
  std::vector<std::string> controllers;
  std::vector<std::string> brokers;
  std::string broker_disks;
  bool yes = false;
};

struct AcceptArguments {
  std::vector<std::string> directories;
  std::string quorum_id;
  bool allow_deletion = false;
  bool allow_access = false;
  bool yes = false;
};

// With JSON output, stdout has nothing but the result.
std::ostream& Explanations(const Globals& globals) {
  return globals.json() ? std::cerr : std::cout;
}

void PrintDirectory(const StoredMetadata& stored, std::ostream& out) {
  out << stored.directory << ": " << RoleName(stored.identity.role) << " "
      << stored.identity.node_id << ", term " << stored.last.term << ", index "
      << stored.last.index;
  const char* separator = ", voters ";
  for (const auto& voter : stored.voters.members())
    out << std::exchange(separator, ",") << voter.key.node;
  out << "\n  ";
  if (!stored.image.ok()) {
    out << stored.image.status().message() << "\n";
  } else if (stored.image->position().index == LogIndex()) {
    out << "no metadata\n";
  } else {
    out << "quorum " << stored.image->history().quorum
        << ", topics: " << stored.image->topics_including_deleted().size()
        << ", brokers: " << stored.image->brokers().size() << ", last change "
        << IsoTimeText(stored.image->history().changed_unix_ms) << "\n";
  }
  for (const std::string& damage : stored.damage) out << "  " << damage << "\n";
}

void PrintPlan(const QuorumRecovery& recovery, std::ostream& out) {
  for (const StoredMetadata& stored : recovery.directories()) PrintDirectory(stored, out);
  const MetadataImage& image = *recovery.source().image;
  out << "\nController " << recovery.survivor().identity.node_id << " in "
      << recovery.survivor().directory << " becomes the only voter of a new quorum,\n"
      << "with the metadata of " << recovery.source().directory << ".\n";
  if (recovery.directories().back().identity.role == NodeRole::kBroker) {
    out << "This is the newest metadata that has every change that these brokers know.\n";
  } else if (image.topics_including_deleted().empty()) {
    out << "WARNING: this metadata has no topics. You probably need --from-broker.\n";
  }
  out << "What may be lost: all topics, partitions, settings and reassignments that it lacks.\n"
         "Deleted users, old passwords and revoked ACLs can RETURN; check 'conclave user list' and "
         "'conclave acl list'.\n"
         "A broker that knows such a change stays fenced and keeps its logs.\n"
         "A broker that was down during such a change joins, and old retention settings can then "
         "DELETE its records.\n"
         "So check 'conclave topic describe' before you start brokers that were down.\n"
         "All other controllers must be stopped, and must never use their old directories "
         "again.\n\n";
}

int Recover(const Globals& globals, const RecoverArguments& arguments) {
  PosixFileSystem fs;
  auto recovery = QuorumRecovery::Prepare(fs, arguments.controllers, arguments.brokers);
  if (!recovery.ok()) return Report(recovery.status());
  const bool has_bucket = recovery->source().image->bucket().is_set();
  if (has_bucket && arguments.broker_disks.empty()) {
    return Report(
        MakeError(v1::INVALID_REQUEST,
                  "the cluster has a bucket, which does not fit brokers with older disks: groups "
                  "would skip records. Add --broker-disks current, or --broker-disks snapshots if "
                  "the disks of the brokers are copies from an earlier time. Nothing was changed"));
  }
  const bool leaves_bucket = has_bucket && arguments.broker_disks == "snapshots";
  PrintPlan(*recovery, Explanations(globals));
  if (leaves_bucket) {
    Explanations(globals)
        << "WARNING: the cluster gives up its bucket, and has only the records on its disks.\n"
           "The bucket stays as it is, so that you can restore it into a new cluster.\n"
        << kLinksFollowDeletions << ".\n\n";
  }
  if (!arguments.yes && !AskForConfirmation()) return kRefused;
  Random random(EntropySeed());
  const uint64_t high = random.Next();
  const QuorumId quorum = QuorumId::FromRandom(high, random.Next());
  const auto backup = recovery->Execute(quorum, SystemClock().WallNow(), leaves_bucket);
  if (!backup.ok()) return Report(backup.status());
  const int32_t voter = recovery->survivor().identity.node_id;
  if (globals.json()) {
    PrintJson({{"quorum_id", quorum.ToString()},
               {"node_id", voter},
               {"data_dir", recovery->survivor().directory},
               {"source", recovery->source().directory},
               {"backup", *backup}});
    return kDone;
  }
  std::cout << "The new quorum is " << quorum << ". The backup is in " << *backup
            << ".\nStart controller " << voter
            << " and check 'conclave cluster health'.\nThen add controllers with empty "
               "directories; see 'conclave quorum add-voter --help'.\n";
  return kDone;
}

// Returns the topics of the controllers. Returns an error unless they belong to `quorum`.
absl::StatusOr<v1::DescribeTopicsResponse> TopicsOf(AdminSession& session, ClusterId cluster,
                                                    QuorumId quorum) {
  // This request comes first because it waits for an active controller, which knows its quorum id.
  v1::DescribeTopicsRequest request;
  request.set_cluster_id(cluster.ToBytes());
  auto topics = session.Call(&client::AdminClient::DescribeTopics, std::move(request));
  if (!topics.ok()) return topics.status();
  ASSIGN_OR_RETURN(const auto state,
                   session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest()));
  if (state.quorum_id() != quorum.ToBytes()) {
    return MakeError(v1::INVALID_REQUEST, "the controllers belong to quorum ",
                     IdText(state.quorum_id()), ", not to ", quorum.ToString(),
                     ". Check --quorum-id and --bootstrap. Nothing was changed");
  }
  return topics;
}

// Returns a command for each group that would lose dead letters with the controllers' settings.
absl::StatusOr<std::string> CommandsToKeepDeadLetters(AdminSession& session,
                                                      const MetadataImage& stored) {
  std::string commands;
  for (const auto& [group, known] : stored.group_configs()) {
    const ShareGroupConfig config = ResolveShareGroupConfig(known);
    if (config.dead_letter_topic.empty()) continue;
    v1::DescribeGroupConfigsRequest request;
    request.set_group(group);
    ASSIGN_OR_RETURN(const auto described,
                     session.Call(&client::AdminClient::DescribeGroupConfigs, request));
    ConfigMap next;
    for (const v1::ConfigEntry& entry : described.configs()) next[entry.key()] = entry.value();
    if (DescribeAddedDeletionOfGroup(known, next).empty()) continue;
    absl::StrAppend(&commands, "  conclave config set --group=", ShellWord(group), " ",
                    kDeadLetterTopic, "=", config.dead_letter_topic,
                    " errors.deadletterqueue.copy.record.enable=",
                    config.copies_dead_records ? "true" : "false", "\n");
  }
  return commands;
}

// Returns an error unless the settings of `topics` keep all records that the broker's settings
// keep.
absl::Status CheckSettings(AdminSession& session, const StoredMetadata& stored,
                           const v1::DescribeTopicsResponse& topics) {
  if (!stored.image.ok() || stored.image->position().index == LogIndex()) {
    return MakeError(
        v1::INVALID_REQUEST,
        "the broker has no metadata to compare with, so the controllers' topic settings may delete "
        "its records. Check the retention settings and cleanup.policy in 'conclave topic "
        "describe', and then add --allow-deletion. Nothing was changed");
  }
  std::string commands;
  if (stored.image->feature_level() >= kSettingsLevel) {
    ASSIGN_OR_RETURN(const auto settings, session.Call(&client::AdminClient::DescribeSettings, {}));
    commands = CommandsToKeepDefaults(*stored.image, BrokerId(stored.identity.node_id), settings);
  }
  // The restored defaults may be enough for all topics.
  if (commands.empty()) commands = CommandsToKeepRecords(*stored.image, topics);
  ASSIGN_OR_RETURN(const std::string for_groups, CommandsToKeepDeadLetters(session, *stored.image));
  commands += for_groups;
  if (commands.empty()) return absl::OkStatus();
  return MakeError(
      v1::INVALID_REQUEST,
      "the controllers' settings would delete records that this broker's settings keep. "
      "Restore the broker's settings, and then repeat this command:\n",
      commands, "If the deletion is intended, add --allow-deletion. Nothing was changed");
}

// Returns an error if the controllers allow something that the broker's metadata forbids.
absl::Status CheckAccess(AdminSession& session, const MetadataImage& stored) {
  using client::AdminClient;
  ReportedAccess reported;
  ASSIGN_OR_RETURN(reported.users, session.Call(&AdminClient::DescribeUsers, {}));
  ASSIGN_OR_RETURN(reported.acls, session.Call(&AdminClient::DescribeAcls, {}));
  ASSIGN_OR_RETURN(reported.revocations, session.Call(&AdminClient::ListRevocations, {}));
  const std::string differences = DescribeRegainedAccess(stored.security(), reported);
  if (differences.empty()) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "the controllers give access that this broker's metadata does not give:\n",
                   differences,
                   "Revoke it again, and repeat this command. If the access is intended, add "
                   "--allow-access. Nothing was changed");
}

// Compares the broker's metadata with that of the controllers, and prints what would change.
// Returns the exit code.
int PlanAcceptance(const Globals& globals, AdminSession& session, const StoredMetadata& stored,
                   QuorumId quorum, const AcceptArguments& arguments) {
  const auto topics = TopicsOf(session, stored.identity.cluster_id, quorum);
  if (!topics.ok()) return Report(topics.status());
  if (const absl::Status status = CheckSettings(session, stored, *topics);
      !status.ok() && !arguments.allow_deletion) {
    return Report(status);
  }
  if (!arguments.allow_access && stored.image.ok() && stored.image->position().index > LogIndex()) {
    if (const auto status = CheckAccess(session, *stored.image); !status.ok())
      return Report(status);
  }
  absl::StatusOr<v1::ListDeletedTopicsResponse> deleted = v1::ListDeletedTopicsResponse();
  if (stored.image.ok() && stored.image->feature_level() >= kUndeleteLevel)
    deleted = session.Call(&client::AdminClient::ListDeletedTopics, v1::ListDeletedTopicsRequest());
  if (!deleted.ok()) return Report(deleted.status());
  std::ostream& out = Explanations(globals);
  PrintDirectory(stored, out);
  out << "\nThe broker will use the metadata of quorum " << quorum
      << " instead.\nIt will move the logs that this metadata does not assign to it into stray/, "
         "and not serve them.\nIt will also use the passwords of that quorum, which this "
         "command cannot compare. Repeat recent password changes.\n";
  const std::string replicas =
      stored.image.ok()
          ? UnassignedReplicas(*stored.image, BrokerId(stored.identity.node_id), *topics, *deleted)
          : "";
  if (!replicas.empty()) {
    out << "These logs may have the only copy of their records:\n"
        << replicas
        << "To keep serving them, use 'conclave quorum recover --from-broker' instead.\n";
  }
  if (const std::string commands =
          stored.image.ok() ? CommandsToUndelete(*stored.image, *deleted) : "";
      !commands.empty())
    out << "The controllers regard topics as deleted that this broker has served. When the brokers "
           "run, bring them back:\n"
        << commands;
  out << "\n";
  return kDone;
}

int Accept(const Globals& globals, const AcceptArguments& arguments) {
  const auto quorum = QuorumId::Parse(arguments.quorum_id);
  if (!quorum || quorum->IsNone()) {
    return Report(MakeError(v1::INVALID_REQUEST, "'", arguments.quorum_id,
                            "' is not a quorum id; 'conclave quorum status' shows it"));
  }
  PosixFileSystem fs;
  const auto stored = ReadDirectoriesToAccept(fs, arguments.directories, *quorum);
  if (!stored.ok()) return Report(stored.status());
  const int planned = WithSession(globals, [&](AdminSession& session) {
    return PlanAcceptance(globals, session, stored->front(), *quorum, arguments);
  });
  if (planned == kUnreachable) {
    std::cerr
        << "This command needs an active controller. Start it, and name it with --bootstrap.\n";
  }
  if (planned != kDone) return planned;
  if (!arguments.yes && !AskForConfirmation()) return kRefused;
  std::vector<std::string> backups;
  for (const StoredMetadata& each : *stored) {
    const auto backup = AcceptHistory(fs, each.directory, *quorum);
    if (!backup.ok()) return Report(backup.status());
    backups.push_back(*backup);
  }
  if (globals.json()) {
    PrintJson({{"quorum_id", quorum->ToString()}, {"backup", backups.front()}});
  } else {
    std::cout << "The broker's old metadata is in " << absl::StrJoin(backups, " and ")
              << ". Start the broker.\n";
  }
  return kDone;
}

}  // namespace

void AddRecoveryCommands(Command& quorum, const Globals& globals, Run& run) {
  auto recovery = std::make_shared<RecoverArguments>();
  Command* recover = quorum.AddCommand(
      "recover",
      "After the permanent loss of a majority, make one stopped controller the only voter");
  recover
      ->AddOption("--data-dir", recovery->controllers,
                  "Data directory of a stopped controller (repeatable). If none has survived, "
                  "format an empty one and use --from-broker")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  recover
      ->AddOption("--from-broker", recovery->brokers,
                  "A data directory of a broker, which may be running (repeatable). A copy of its "
                  "meta.properties and snapshots/ is enough")
      ->ValueName("DIR")
      ->Suggest(Suggestion::kFiles);
  recover
      ->AddOption("--broker-disks", recovery->broker_disks,
                  "Whether the disks of the brokers are current, or snapshots from an earlier "
                  "time. Required if the cluster has a bucket")
      ->Check(OneOf({"current", "snapshots"}));
  recover->AddFlag("--yes", recovery->yes, "Do not ask for confirmation");
  recover->Footer(
      "The command uses the newest metadata that has every change that the given brokers know.\nIt "
      "changes only the directory of the new voter, and only reads all others.\nIt shows its plan "
      "first. See 'The quorum is lost' in docs/emergencies.md.");
  recover->OnParsed([&globals, &run, recovery] {
    run = [&globals, recovery] { return Recover(globals, *recovery); };
  });

  auto acceptance = std::make_shared<AcceptArguments>();
  Command* accept = quorum.AddCommand(
      "accept-history", "Let a stopped broker discard metadata that the controllers have lost");
  accept
      ->AddOption("--data-dir", acceptance->directories,
                  "Data directory of the broker (repeatable). Name all that are online, because "
                  "each has a copy of the metadata")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  accept
      ->AddOption("--quorum-id", acceptance->quorum_id,
                  "Id of the controllers' quorum, from 'conclave quorum status'")
      ->Required();
  accept->AddFlag(
      "--allow-deletion", acceptance->allow_deletion,
      "Continue even if the controllers' retention or cleanup settings delete more records");
  accept->AddFlag("--allow-access", acceptance->allow_access,
                  "Continue even if the controllers' users or ACLs give more access");
  accept->AddFlag("--yes", acceptance->yes, "Do not ask for confirmation");
  accept->Footer(
      "The command first compares the broker's settings, users and ACLs with the controllers',\n"
      "so --bootstrap must name a running controller.\n"
      "See 'The quorum is lost' in docs/emergencies.md.");
  accept->OnParsed([&globals, &run, acceptance] {
    run = [&globals, acceptance] { return Accept(globals, *acceptance); };
  });
}

}  // namespace conclave::tools
