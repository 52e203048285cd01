#include <iostream>

#include "absl/strings/str_cat.h"
#include "common/data/identity/identity.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/cluster/commands.h"
#include "tools/cli/quorum/commands.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {

namespace {

const char* StateName(const v1::QuorumMember& member) {
  switch (member.state()) {
    case v1::QUORUM_MEMBER_STATE_IN_SYNC:
      return "in-sync";
    case v1::QUORUM_MEMBER_STATE_CATCHING_UP:
      return "catching-up";
    case v1::QUORUM_MEMBER_STATE_COPYING_SNAPSHOT:
      return "copying-snapshot";
    case v1::QUORUM_MEMBER_STATE_UNREACHABLE:
      return "unreachable";
    default:
      return "unknown";
  }
}

Json ToJson(const v1::QuorumMember& m) {
  return {{"node_id", m.node_id()},
          {"directory_id", IdText(m.directory_id())},
          {"endpoint", m.endpoint()},
          {"state", StateName(m)},
          {"last_index", m.has_last_index() ? Json(m.last_index()) : Json(nullptr)},
          {"last_contact_ms", m.has_last_contact_ms() ? Json(m.last_contact_ms()) : Json(nullptr)}};
}

void PrintQuorumJson(const v1::DescribeQuorumResponse& quorum) {
  Json voters = Json::Array(), observers = Json::Array();
  for (const auto& voter : quorum.voters()) voters.Add(ToJson(voter));
  for (const auto& observer : quorum.observers()) observers.Add(ToJson(observer));
  PrintJson({{"cluster_id", IdText(quorum.cluster_id())},
             {"leader_id", quorum.leader_id()},
             {"term", quorum.term()},
             {"commit_index", quorum.commit_index()},
             {"quorum_id", IdText(quorum.quorum_id())},
             {"snapshot_index", quorum.snapshot_index()},
             {"log_start_index", quorum.log_start_index()},
             {"voters", voters},
             {"observers", observers}});
}

void PrintQuorumTable(const v1::DescribeQuorumResponse& quorum) {
  std::cout << "cluster " << IdText(quorum.cluster_id()) << ", leader "
            << (quorum.leader_id() < 0 ? "none" : std::to_string(quorum.leader_id())) << ", term "
            << quorum.term() << ", committed to " << quorum.commit_index() << "\n";
  if (!quorum.quorum_id().empty()) {
    std::cout << "quorum " << IdText(quorum.quorum_id()) << ", log from index "
              << quorum.log_start_index() << ", "
              << (quorum.snapshot_index() == 0
                      ? "no snapshot yet"
                      : absl::StrCat("snapshot at index ", quorum.snapshot_index()))
              << "\n";
  }
  std::cout << "\n";
  std::vector<std::vector<std::string>> rows;
  const auto add = [&](const char* kind, const v1::QuorumMember& m) {
    rows.push_back({std::to_string(m.node_id()), kind, m.endpoint(), StateName(m),
                    m.has_last_index() ? std::to_string(m.last_index()) : "-",
                    m.has_last_contact_ms() ? absl::StrCat(m.last_contact_ms(), " ms") : "-",
                    IdText(m.directory_id())});
  };
  for (const auto& voter : quorum.voters())
    add(voter.node_id() == quorum.leader_id() ? "leader" : "voter", voter);
  for (const auto& observer : quorum.observers()) add("observer", observer);
  PrintTable({"NODE", "ROLE", "ENDPOINT", "STATE", "LAST INDEX", "LAST CONTACT", "DIRECTORY ID"},
             rows);
}

int ShowQuorum(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto quorum =
        session.Call(&client::AdminClient::DescribeQuorum, v1::DescribeQuorumRequest());
    if (!quorum.ok()) return Report(quorum.status());
    if (globals.json()) {
      PrintQuorumJson(*quorum);
    } else {
      PrintQuorumTable(*quorum);
    }
    return kDone;
  });
}

}  // namespace

void AddQuorumCommands(Command& app, const Globals& globals, Run& run) {
  Command* quorum = app.AddGroup("quorum", "Show, change or recover the quorum of controllers");
  Command* status = quorum->AddCommand(
      "status", "Show the active controller, and how far the others have replicated its log");
  status->OnParsed([&globals, &run] { run = [&globals] { return ShowQuorum(globals); }; });
  AddSafeToStopCommand(*quorum, NodeRole::kController, globals, run);
  AddVoterCommands(*quorum, globals, run);
  AddRecoveryCommands(*quorum, globals, run);
}

}  // namespace conclave::tools
