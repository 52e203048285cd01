
#include <algorithm>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "broker/log/segments/dump.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/protobuf/printing.h"
#include "common/data/feature/level_gate.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/secrets.h"
#include "common/data/snapshot/snapshot_file.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/raft.pb.h"
#include "raft/storage/rocksdb_log_storage.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/storage/commands.h"
#include "tools/storage/format.h"
#include "tools/storage/stored_metadata.h"

namespace conclave::tools {
namespace {

using Document = nlohmann::ordered_json;

// Converts ids to the URL-safe text form without padding that all commands print. Protobuf prints
// bytes as padded base64.
void WriteIdsAsText(Document& json) {
  static const std::set<std::string> kIds = {
      "cluster_id",     "topic_id",  "directory_id",      "directory_ids",
      "incarnation_id", "quorum_id", "deleted_topic_ids", "id"};
  if (json.is_array()) {
    for (Document& item : json) WriteIdsAsText(item);
    return;
  }
  if (!json.is_object()) return;
  const auto rewrite = [](Document& value) {
    std::string text = value.get<std::string>();
    std::replace(text.begin(), text.end(), '+', '-');
    std::replace(text.begin(), text.end(), '/', '_');
    value = text.substr(0, text.find('='));
  };
  for (auto& [key, value] : json.items()) {
    if (kIds.count(key) > 0 && value.is_string()) {
      rewrite(value);
    } else if (kIds.count(key) > 0 && value.is_array()) {
      for (Document& item : value) rewrite(item);
    } else {
      WriteIdsAsText(value);
    }
  }
}

Document ToJson(const google::protobuf::Message& message) {
  const std::unique_ptr<google::protobuf::Message> shown(message.New());
  shown->CopyFrom(message);
  ClearSecrets(*shown);
  const auto text = MessageAsJson(*shown);
  if (!text.ok()) return {{"unprintable", std::string(text.status().message())}};
  Document json = Document::parse(*text);
  WriteIdsAsText(json);
  return json;
}

const char* KindName(raft::EntryKind kind) {
  switch (kind) {
    case raft::EntryKind::kNoop:
      return "noop";
    case raft::EntryKind::kVoters:
      return "voters";
    case raft::EntryKind::kData:
      return "data";
  }
  return "unknown";
}

// Protobuf leaves unknown fields out of the JSON.
void WarnIfNewer(const google::protobuf::Message& message) {
  if (const absl::Status known = CheckKnown(message); !known.ok())
    std::cerr << "warning: the output is incomplete: " << known.message() << '\n';
}

Document ToJson(const raft::Entry& entry) {
  Document json = {
      {"index", entry.index.value()}, {"term", entry.term.value()}, {"kind", KindName(entry.kind)}};
  v1::VoterSet voters;
  v1::MetadataBatch batch;
  if (entry.kind == raft::EntryKind::kVoters && voters.ParseFromString(*entry.data)) {
    json["voters"] = ToJson(voters)["voters"];
  } else if (entry.kind == raft::EntryKind::kData && batch.ParseFromString(*entry.data)) {
    WarnIfNewer(batch);
    json["batch"] = ToJson(batch);
  } else if (entry.kind != raft::EntryKind::kNoop) {
    json["undecodable_bytes"] = entry.data->size();
  }
  return json;
}

absl::StatusOr<raft::RecoveredState> ReadLog(const std::string& data_dir) {
  ASSIGN_OR_RETURN(auto log,
                   raft::RocksDbLogStorage::OpenReadOnly(JoinPath(data_dir, kRaftDirectoryName)));
  return log->Load();
}

// Prints one JSON object per line, because a log may be long.
int DumpLog(const std::string& data_dir) {
  const auto state = ReadLog(data_dir);
  if (!state.ok()) return Report(state.status());
  Document hard_state = {{"term", state->hard_state.term.value()}, {"vote", nullptr}};
  if (state->hard_state.vote) {
    hard_state["vote"] = {{"node_id", state->hard_state.vote->node.value()},
                          {"directory_id", state->hard_state.vote->directory.ToString()}};
  }
  std::cout << Document{{"hard_state", hard_state}}.dump() << '\n';
  if (const raft::LogPosition last = state->removed.last; last.index > LogIndex()) {
    std::cout << Document{{"removed_through",
                           {{"index", last.index.value()}, {"term", last.term.value()}}}}
                     .dump()
              << '\n';
  }
  for (const raft::Entry& entry : state->entries)
    std::cout << PrintableJson(ToJson(entry).dump()) << '\n';
  std::cout.flush();
  return kDone;
}

int DumpSnapshot(const std::string& path) {
  PosixFileSystem fs;
  const auto file = ReadSnapshotFile(fs, path);
  if (!file.ok()) return Report(file.status());
  v1::VoterSet voters;
  v1::MetadataSnapshot snapshot;
  if (!voters.ParseFromString(file->voters) || !snapshot.ParseFromString(*file->data)) {
    return Report(MakeError(v1::CORRUPT_MESSAGE, "the contents of " + path + " cannot be parsed"));
  }
  Document json = {{"index", file->index.value()}, {"term", file->term.value()}};
  json.update(ToJson(voters));
  WarnIfNewer(snapshot);
  json.update(ToJson(snapshot));
  PrintJson(Json::FromText(json.dump()));
  return kDone;
}

int DumpMetadata(const std::string& data_dir) {
  PosixFileSystem fs;
  const auto stored = ReadStoredMetadata(fs, data_dir);
  if (!stored.ok()) return Report(stored.status());
  for (const std::string& damage : stored->damage) std::cerr << "warning: " << damage << '\n';
  if (!stored->image.ok()) return Report(stored->image.status());
  const MetadataImage& image = *stored->image;
  PrintJson({{"index", image.position().index.value()},
             {"term", image.position().term.value()},
             {"image", Json::FromText(ToJson(image.ToProto()).dump())}});
  return kDone;
}

void PrintLine(const std::string& json) { std::cout << PrintableJson(json) << '\n'; }

// Completes the output of what was read before an error, and then reports the error. Returns the
// exit code.
int ReportDump(const absl::Status& status) {
  std::cout.flush();
  return status.ok() ? kDone : Report(status);
}

bool IsIndex(const std::string& path) {
  return absl::EndsWith(path, ".index") || absl::EndsWith(path, ".timeindex");
}

int DumpIndexFile(const std::string& path) {
  PosixFileSystem fs;
  return ReportDump(log::DumpIndex(fs, path, PrintLine));
}

int DumpSegmentFile(const std::string& path, bool records) {
  PosixFileSystem fs;
  // Accepts index files, too, because the user may have selected all files of a segment.
  if (IsIndex(path)) return DumpIndexFile(path);
  return ReportDump(log::DumpSegment(fs, path, records, PrintLine));
}

void AddLogFileCommands(Command& dump, Run& run) {
  auto path = std::make_shared<std::string>();
  auto records = std::make_shared<bool>(false);
  Command* segment =
      dump.AddCommand("segment", "Print the batches of a log segment, one JSON object per line");
  segment
      ->AddOption("file", *path,
                  "A .log file of a partition. Index files are printed as with 'dump index'")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  segment->AddFlag("--records", *records, "Also print the records of each batch");
  segment->OnParsed([&run, path, records] {
    run = [path, records] { return DumpSegmentFile(*path, *records); };
  });

  Command* index =
      dump.AddCommand("index", "Print the entries of an index file, one JSON object per line");
  index->AddOption("file", *path, "A .index or .timeindex file of a partition")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  index->OnParsed([&run, path] { run = [path] { return DumpIndexFile(*path); }; });
}

}  // namespace

void AddDumpCommands(Command& app, const Globals&, Run& run) {
  Command* dump =
      app.AddGroup("dump", "Print the files of a node as JSON, without connecting to the node");
  auto data_dir = std::make_shared<std::string>();
  Command* log = dump->AddCommand("raft",
                                  "Print a controller's term, vote and log, one JSON object per "
                                  "line. The last entries may not be committed");
  log->AddOption("--data-dir", *data_dir, "The controller's data directory")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  log->OnParsed([&run, data_dir] { run = [data_dir] { return DumpLog(*data_dir); }; });

  Command* metadata =
      dump->AddCommand("metadata",
                       "Print the cluster's metadata as a controller or a broker has stored it. It "
                       "may include changes that are not committed yet");
  metadata
      ->AddOption(
          "--data-dir", *data_dir,
          "The node's data directory. Each directory of a broker has a copy of the metadata")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  metadata->OnParsed([&run, data_dir] { run = [data_dir] { return DumpMetadata(*data_dir); }; });
  auto path = std::make_shared<std::string>();
  Command* snapshot = dump->AddCommand("snapshot", "Check a snapshot of the metadata and print it");
  snapshot->AddOption("file", *path, "A .snapshot file in the folder snapshots of a data directory")
      ->Suggest(Suggestion::kFiles)
      ->Required();
  snapshot->OnParsed([&run, path] { run = [path] { return DumpSnapshot(*path); }; });
  AddLogFileCommands(*dump, run);
}

}  // namespace conclave::tools
