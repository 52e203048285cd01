#include "tools/cli/apply/plan.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

struct ActionText {
  const char* sign;
  const char* verb;
};

ActionText TextOf(PlannedChange::Action action) {
  if (action == PlannedChange::Action::kAdd) return {"+", "add"};
  if (action == PlannedChange::Action::kRemove) return {"-", "remove"};
  return {"~", "change"};
}

Json ArrayOf(const std::vector<std::string>& texts) {
  Json array = Json::Array();
  for (const std::string& text : texts) array.Add(text);
  return array;
}

}  // namespace

void Plan::AddRequest(std::vector<PlannedChange> changes, Send send) {
  requests_.push_back({changes_.size(), changes_.size() + changes.size(), std::move(send)});
  for (PlannedChange& change : changes) changes_.push_back(std::move(change));
}

void Plan::AddNote(std::string note) { notes_.push_back(std::move(note)); }

void Plan::AddGrowingTopic(std::string topic) { growing_topics_.push_back(std::move(topic)); }

absl::Status Plan::SendRequest(const Request& request, bool validate_only) {
  Results results = request.send(validate_only);
  if (results.ok() && results->size() != request.end - request.begin) {
    results = MakeError(v1::UNKNOWN_SERVER_ERROR,
                        "the response does not have one result for each change; repeat the "
                        "command to see what is left");
  }
  absl::Status first;
  for (size_t i = request.begin; i < request.end; ++i) {
    const absl::Status result = results.ok() ? (*results)[i - request.begin] : results.status();
    changes_[i].error.Update(result);
    changes_[i].is_applied = result.ok() && !validate_only;
    first.Update(result);
  }
  return first;
}

bool Plan::Validate(const OnProgress& on_progress) {
  for (const Request& request : requests_) {
    // Each further request would wait for the timeout, too.
    if (ExitCodeFor(SendRequest(request, /*validate_only=*/true)) == kUnreachable) break;
    on_progress(request.end);
  }
  return Errors().empty();
}

bool Plan::Execute(const OnProgress& on_progress) {
  for (const Request& request : requests_) {
    if (!SendRequest(request, /*validate_only=*/false).ok()) return false;
    on_progress(request.end);
  }
  return true;
}

std::vector<absl::Status> Plan::Errors() const {
  std::vector<absl::Status> errors;
  for (const PlannedChange& change : changes_) {
    if (change.error.ok()) continue;
    errors.push_back(MakeError(ErrorCodeOf(change.error), "cannot ", TextOf(change.action).verb,
                               " ", change.kind, " ", change.name, ": ", change.error.message()));
  }
  return errors;
}

std::string Plan::ToText() const {
  std::string text;
  for (const PlannedChange& change : changes_) {
    absl::StrAppend(&text, TextOf(change.action).sign, " ", change.kind, " ",
                    Printable(change.name), "\n");
    for (const std::string& line : change.details) {
      absl::StrAppend(&text, "    ", Printable(line), "\n");
    }
  }
  for (const std::string& note : notes_) absl::StrAppend(&text, "Note: ", Printable(note), "\n");
  return text;
}

Json Plan::ToJson() const {
  Json changes = Json::Array();
  for (const PlannedChange& change : changes_) {
    changes.Add({{"action", TextOf(change.action).verb},
                 {"kind", change.kind},
                 {"name", change.name},
                 {"details", ArrayOf(change.details)},
                 {"applied", change.is_applied},
                 {"error", change.error.ok() ? Json() : Json(Describe(change.error))}});
  }
  return {{"changes", changes}, {"notes", ArrayOf(notes_)}};
}

absl::Status NeedsAllowDeletion(const std::string& effect) {
  return WithCause(MakeError(v1::POLICY_VIOLATION, "the file ", effect,
                             ". If you want this, repeat the command with --allow-deletion"),
                   v1::Error::DELETION_NOT_ALLOWED);
}

}  // namespace conclave::tools
