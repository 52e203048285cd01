#include <unistd.h>

#include <csignal>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes/printable.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/completion/commands.h"
#include "tools/cli/completion/completion_script.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

constexpr char kTopics[] = "topics";
constexpr char kGroups[] = "groups";
// How long a user who has pressed the tab key waits for names from the cluster.
constexpr int kNamesTimeoutSeconds = 1;

std::vector<std::string> FindNames(AdminSession& session, const std::string& kind) {
  std::vector<std::string> names;
  if (kind == kTopics) {
    const auto response =
        session.Call(&client::AdminClient::DescribeTopics, v1::DescribeTopicsRequest());
    if (!response.ok()) return names;
    for (const v1::TopicDescription& topic : response->topics()) names.push_back(topic.name());
  } else {
    const auto listed = session.ListGroups({});
    if (!listed.ok()) return names;
    for (const v1::GroupListing& group : listed->response.groups()) names.push_back(group.group());
  }
  return names;
}

// Prints one name per line. Prints nothing if the names are not known in time, because an error
// message would disturb the command line that the user is typing.
int ListNames(const Globals& globals, const std::string& kind) {
  // FindCluster() and the end of a session have time limits of their own, which are longer.
  std::signal(SIGALRM, [](int) { _exit(kDone); });
  alarm(kNamesTimeoutSeconds);
  auto access = FindCluster(globals);
  if (!access.ok()) return kDone;
  AdminSession session(*std::move(access), Duration::Seconds(kNamesTimeoutSeconds));
  for (const std::string& name : FindNames(session, kind)) {
    // The shell would print control characters as they are.
    if (Printable(name) == name) std::cout << name << '\n';
  }
  std::cout << std::flush;
  return kDone;
}

int PrintScript(const Command& program, const std::string& shell) {
  std::cout << CompletionScript(program.Describe(), shell == "bash" ? Shell::kBash : Shell::kZsh);
  return kDone;
}

}  // namespace

void AddCompletionCommand(Command& app, const Globals& globals, Run& run) {
  auto shell = std::make_shared<std::string>();
  Command* completion = app.AddCommand(
      "completion", "Print a script that completes the commands of conclave in a shell");
  completion->Footer(
      "bash: add 'source <(conclave completion bash)' to ~/.bashrc.\n"
      "zsh: add 'source <(conclave completion zsh)' to ~/.zshrc, after 'compinit'.");
  completion->AddOption("shell", *shell, "Shell that reads the script")
      ->Required()
      ->Check(OneOf({"bash", "zsh"}));
  completion->OnParsed(
      [&app, &run, shell] { run = [&app, shell] { return PrintScript(app, *shell); }; });

  auto kind = std::make_shared<std::string>();
  Command* names = app.AddCommand(kListNamesCommand, "List names for the completion in a shell");
  names->Hide();
  names->AddOption("kind", *kind, "Kind of names")->Required()->Check(OneOf({kTopics, kGroups}));
  names->OnParsed(
      [&globals, &run, kind] { run = [&globals, kind] { return ListNames(globals, *kind); }; });
}

}  // namespace conclave::tools
