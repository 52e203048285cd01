#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/release.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bundle/collector.h"
#include "tools/cli/bundle/commands.h"
#include "tools/cli/bundle/find_nodes.h"
#include "tools/cli/bundle/node_caller.h"
#include "tools/cli/bundle/parts.h"
#include "tools/cli/bundle/tar_archive.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/progress.h"

namespace conclave::tools {
namespace {

// The time limit of a request without --timeout. A cluster in trouble makes many requests use it
// up, so it is shorter than for other commands.
constexpr int kBundleTimeoutSeconds = 10;

// Finds a wrong path before the command spends time on the cluster.
absl::Status CheckNewFile(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path();
  const bool exists = access(path.c_str(), F_OK) == 0;
  if (!exists && access(parent.empty() ? "." : parent.c_str(), W_OK) == 0) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "cannot create ", path, ": ",
                   std::strerror(exists ? EEXIST : errno), "; choose another path with --file");
}

// Returns the access through the nodes that have answered, so that one that hangs cannot use up the
// time of a request.
ClusterAccess ThroughAnsweringNodes(ClusterAccess access, const std::vector<KnownNode>& nodes) {
  std::vector<std::string> addresses;
  for (const KnownNode& node : nodes) {
    if (node.has_answered) addresses.push_back(node.address);
  }
  if (!addresses.empty()) access.bootstrap = addresses;
  return access;
}

BundleContents Collect(const ClusterAccess& access, const std::vector<KnownNode>& nodes,
                       Duration timeout) {
  AdminSession session(ThroughAnsweringNodes(access, nodes), timeout);
  NodeCaller caller(access.security, timeout);
  Collector collector;
  AddClusterParts(session, collector);
  for (const KnownNode& node : nodes) AddNodeParts(node, caller, collector);
  const Progress progress(-1, [&collector] {
    return absl::StrCat("Collected ", collector.finished(), " of ", collector.total(), " parts");
  });
  return collector.Run();
}

Json IndexOf(const std::vector<KnownNode>& nodes, const BundleContents& contents, absl::Time time) {
  Json listed = Json::Array();
  for (const KnownNode& node : nodes) {
    listed.Add({{"name", node.Name()}, {"address", node.address}, {"answers", node.has_answered}});
  }
  Json files = Json::Array();
  for (const auto& [path, bytes] : contents.files) files.Add(path);
  Json missing = Json::Array();
  for (const auto& [part, error] : contents.missing) {
    missing.Add({{"part", part}, {"reason", Describe(error)}});
  }
  return {{"time", absl::FormatTime(absl::RFC3339_sec, time, absl::UTCTimeZone())},
          {"conclave_version", ThisRelease().version},
          {"nodes", listed},
          {"files", files},
          {"missing", missing}};
}

std::string MissingText(const BundleContents& contents) {
  if (contents.missing.empty()) return "No part is missing.\n";
  std::string text = "These parts are missing:\n";
  for (const auto& [part, error] : contents.missing) {
    absl::StrAppend(&text, "  ", part, ": ", Printable(Describe(error)), "\n");
  }
  return text;
}

absl::Status WriteBundle(const BundleContents& contents, const Json& index, TarArchive archive,
                         const std::string& path) {
  RETURN_IF_ERROR(archive.Add("index.json", PrintableJson(index.ToPrettyText()) + "\n"));
  RETURN_IF_ERROR(archive.Add("missing.txt", MissingText(contents)));
  for (const auto& [name, bytes] : contents.files) RETURN_IF_ERROR(archive.Add(name, bytes));
  return archive.WriteCompressed(path);
}

int MakeBundle(const Globals& globals, std::string path) {
  const absl::Time now = absl::Now();
  const std::string name =
      absl::FormatTime("conclave-bundle-%Y%m%dT%H%M%SZ", now, absl::UTCTimeZone());
  if (path.empty()) path = name + ".tar.gz";
  if (const absl::Status usable = CheckNewFile(path); !usable.ok()) return Report(usable);
  const auto access = FindCluster(globals);
  if (!access.ok()) return ReportNoCluster(access.status());
  const int seconds = globals.timeout_given ? globals.timeout_seconds : kBundleTimeoutSeconds;

  std::cerr << "Looking for the nodes of the cluster" << std::endl;
  const auto nodes =
      FindNodes(access->bootstrap, access->security, Duration::Milliseconds(seconds * 500));
  std::cerr << "Found " << nodes.size() << " nodes, of which "
            << std::ranges::count_if(nodes, &KnownNode::has_answered)
            << " answer. Collecting their state for at most " << seconds << " s" << std::endl;
  const BundleContents contents = Collect(*access, nodes, Duration::Seconds(seconds));
  Json index = IndexOf(nodes, contents, now);
  const absl::Status written =
      WriteBundle(contents, index, TarArchive(name, absl::ToUnixSeconds(now)), path);
  if (!written.ok()) return Report(written);

  if (globals.json()) {
    index.Set("file", path);
    PrintJson(index);
  } else {
    std::cout << MissingText(contents) << "Wrote " << Printable(path) << std::endl;
  }
  if (!contents.files.empty()) return kDone;
  std::cerr << "conclave: the bundle has only the list of errors. Check --bootstrap and your "
               "credentials, and read the logs on the machines of the nodes"
            << std::endl;
  return ExitCodeFor(contents.missing.begin()->second);
}

}  // namespace

void AddBundleCommand(Command& cluster, const Globals& globals, Run& run) {
  Command* command = cluster.AddCommand(
      "bundle",
      "Collect the health, settings, metadata, metrics and recent log lines of all nodes into one "
      "archive, without secrets or records");
  auto path = std::make_shared<std::string>();
  command
      ->AddOption("--file", *path,
                  "Path of the new archive (default: conclave-bundle-TIME.tar.gz in the current "
                  "directory)")
      ->ValueName("FILE")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles);
  command->Footer(
      "The command also works without a quorum, and with nodes that are down or hang. The archive "
      "lists what is missing, and why.\nThe exit code is 0 if anything was collected. The default "
      "of --timeout is 10 s here.\nSee 'Collect a bundle' in docs/operations.md.");
  command->OnParsed(
      [&globals, &run, path] { run = [&globals, path] { return MakeBundle(globals, *path); }; });
}

}  // namespace conclave::tools
