#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "client/transaction/transaction_admin.h"
#include "common/base/bytes/printable.h"
#include "conclave/v1/transaction.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/time_parser.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/transaction/commands.h"

namespace conclave::tools {
namespace {

const char* StateText(v1::TransactionState state) {
  switch (state) {
    case v1::TRANSACTION_STATE_EMPTY:
      return "empty";
    case v1::TRANSACTION_STATE_ONGOING:
      return "open";
    case v1::TRANSACTION_STATE_PREPARE_COMMIT:
      return "committing";
    case v1::TRANSACTION_STATE_PREPARE_ABORT:
      return "aborting";
    case v1::TRANSACTION_STATE_COMPLETE_COMMIT:
      return "committed";
    case v1::TRANSACTION_STATE_COMPLETE_ABORT:
      return "aborted";
    default:
      return "unknown";
  }
}

std::string SecondsText(int64_t milliseconds) {
  return Decimals(static_cast<double>(milliseconds) / 1000, 1) + " s";
}

Json SummaryJson(const v1::TransactionDescription& transaction) {
  // Most readers of JSON cannot represent these producer ids as numbers.
  return {{"transactional_id", transaction.transactional_id()},
          {"state", StateText(transaction.state())},
          {"age_ms", transaction.has_age_ms() ? Json(transaction.age_ms()) : Json()},
          {"started", transaction.has_started_unix_ms()
                          ? Json(IsoTimeText(transaction.started_unix_ms()))
                          : Json()},
          {"timeout_ms", transaction.timeout_ms()},
          {"producer_id", std::to_string(transaction.producer_id())},
          {"producer_epoch", transaction.producer_epoch()},
          {"coordinator", transaction.coordinator()}};
}

void PrintSummaries(const std::vector<v1::TransactionDescription>& transactions) {
  std::vector<std::vector<std::string>> rows;
  for (const v1::TransactionDescription& transaction : transactions) {
    rows.push_back(
        {transaction.transactional_id(), StateText(transaction.state()),
         transaction.has_age_ms() ? SecondsText(transaction.age_ms()) : "-",
         SecondsText(transaction.timeout_ms()), std::to_string(transaction.producer_id()),
         std::to_string(transaction.producer_epoch()), std::to_string(transaction.coordinator())});
  }
  PrintTable({"TRANSACTIONAL ID", "STATE", "AGE", "TIMEOUT", "PRODUCER ID", "EPOCH", "COORDINATOR"},
             rows);
}

int ListTransactions(const Globals& globals, bool all) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::ListTransactionsRequest request;
    request.set_only_open(!all);
    const auto listed = session.Call(&client::TransactionAdmin::List, request);
    if (!listed.ok()) return Report(listed.status());
    if (globals.json()) {
      Json transactions = Json::Array();
      for (const auto& transaction : listed->transactions())
        transactions.Add(SummaryJson(transaction));
      PrintJson({{"transactions", transactions}});
    } else if (listed->transactions().empty()) {
      std::cout << (all ? "There is no transactional id that you may describe.\n"
                        : "There is no open transaction that you may describe. --all lists all "
                          "transactional ids.\n");
    } else {
      PrintSummaries({listed->transactions().begin(), listed->transactions().end()});
    }
    return kDone;
  });
}

Json DescriptionJson(const v1::TransactionDescription& transaction) {
  Json partitions = Json::Array();
  for (const v1::TransactionPartition& partition : transaction.partitions())
    partitions.Add({{"topic", partition.topic()}, {"partition", partition.partition()}});
  Json groups = Json::Array();
  for (const std::string& group : transaction.groups()) groups.Add(group);
  Json json = SummaryJson(transaction);
  json.Set("partitions", partitions);
  json.Set("groups", groups);
  json.Set("marker_error",
           transaction.marker_error().empty() ? Json() : Json(transaction.marker_error()));
  return json;
}

int DescribeTransaction(const Globals& globals, const std::string& id) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto transaction = session.Call(&client::TransactionAdmin::Describe, id);
    if (!transaction.ok()) return Report(transaction.status());
    if (globals.json()) {
      PrintJson(DescriptionJson(*transaction));
      return kDone;
    }
    PrintSummaries({*transaction});
    std::vector<std::string> partitions;
    for (const v1::TransactionPartition& partition : transaction->partitions())
      partitions.push_back(absl::StrCat(partition.topic(), "-", partition.partition()));
    if (!partitions.empty())
      std::cout << "Partitions: " << Printable(absl::StrJoin(partitions, " ")) << "\n";
    if (!transaction->groups().empty())
      std::cout << "Offsets of groups: " << Printable(absl::StrJoin(transaction->groups(), ", "))
                << "\n";
    if (!transaction->marker_error().empty())
      std::cout << "The transaction cannot end yet: " << Printable(transaction->marker_error())
                << "\n";
    return kDone;
  });
}

int AbortTransaction(const Globals& globals, const std::string& id) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto aborted = session.Call(&client::TransactionAdmin::Abort, id);
    if (!aborted.ok()) return Report(aborted.status());
    if (globals.json()) {
      PrintJson({{"transactional_id", id}, {"was_open", aborted->was_open()}});
    } else if (aborted->was_open()) {
      std::cout << "Aborted the transaction of " << Printable(id) << ".\n";
    } else {
      std::cout << Printable(id) << " has no open transaction. Nothing was changed.\n";
    }
    return kDone;
  });
}

}  // namespace

void AddTransactionCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup("transaction", "List, describe and abort transactions");
  auto all = std::make_shared<bool>(false);
  Command* list = group->AddCommand("list", "List the transactions that have not ended");
  list->Footer(
      "STATE: 'open' until the outcome is decided, then 'committing' or 'aborting' until all "
      "partitions\nknow it, then 'committed' or 'aborted'. 'empty' if the producer has not begun a "
      "transaction.");
  list->AddFlag("--all", *all,
                "List all transactional ids, with the state of their last transaction");
  list->OnParsed(
      [&globals, &run, all] { run = [&globals, all] { return ListTransactions(globals, *all); }; });

  auto id = std::make_shared<std::string>();
  const auto add = [&](const char* name, const char* help,
                       int (*action)(const Globals&, const std::string&)) {
    Command* command = group->AddCommand(name, help);
    command->AddOption("id", *id, "Transactional id")
        ->Required()
        ->Check(NotEmpty())
        ->Check(Utf8Text());
    command->OnParsed([&globals, &run, id, action] {
      run = [&globals, id, action] { return action(globals, *id); };
    });
  };
  add("describe", "Show the last transaction of a transactional id, with its partitions and groups",
      DescribeTransaction);
  add("abort",
      "Abort an open transaction before its timeout, so that consumers can go on. A transaction "
      "whose commit is decided cannot be aborted. A producer that uses librdkafka must be "
      "restarted afterwards",
      AbortTransaction);
}

}  // namespace conclave::tools
