#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/entropy.h"
#include "common/network/tls/authority.h"
#include "common/network/tls/pem_file.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/cert/certificate_listing.h"
#include "tools/cli/cert/commands.h"
#include "tools/cli/cert/revocation_commands.h"
#include "tools/cli/security/user_name.h"
#include "tools/node/prepared_cluster.h"

namespace conclave::tools {
namespace {

constexpr int64_t kSecondsPerDay = 24 * 3600;

struct CertArguments {
  Duration lifetime() const { return Duration::Seconds(valid_seconds); }

  std::string directory;
  std::vector<std::string> directories;
  std::string authority;
  std::vector<std::string> authorities;
  std::string cluster_id;
  bool is_new_cluster = false;
  std::string previous;
  std::string role;
  int32_t node_id = -1;
  std::vector<std::string> hosts;
  std::string user;
  bool is_admin = false;
  int64_t valid_seconds = 0;
};

// Does the work of a command, and returns what the operator should do next.
using CertAction = absl::StatusOr<std::string> (*)(const CertArguments&);

absl::StatusOr<Authority> NewAuthority(const CertArguments& arguments) {
  if (!arguments.previous.empty()) {
    return Authority::CreateSuccessor(arguments.directory, arguments.previous,
                                      arguments.lifetime());
  }
  const auto id = arguments.is_new_cluster ? ClusterId::FromRandom(EntropySeed(), EntropySeed())
                                           : ClusterId::Parse(arguments.cluster_id);
  if (id && !id->IsNone()) return Authority::Create(arguments.directory, *id, arguments.lifetime());
  return MakeError(
      v1::INVALID_REQUEST, "\"", arguments.cluster_id,
      "\" is not a cluster id; 'conclave node describe' shows the id of a node's cluster");
}

absl::StatusOr<std::string> CreateAuthority(const CertArguments& arguments) {
  ASSIGN_OR_RETURN(const Authority authority, NewAuthority(arguments));
  std::string next =
      absl::StrCat("Whoever has ", arguments.directory,
                   "/ca.key controls the cluster. Keep it safe, and not on the nodes.\n");
  if (!arguments.previous.empty())
    return next +
           "Next, let all nodes and clients trust both authorities with 'conclave cert trust'.";
  if (arguments.is_new_cluster) {
    absl::StrAppend(&next, "Format each node with 'conclave node format-directory --cluster-id ",
                    authority.cluster_id().ToString(), "'.\n");
  }
  return next +
         "Next, create certificates with 'conclave cert node' and 'conclave cert client --admin'.";
}

absl::StatusOr<std::string> CreateNode(const CertArguments& arguments) {
  ASSIGN_OR_RETURN(const Authority authority, Authority::Open(arguments.authority));
  const NodeRole role = arguments.role == "controller" ? NodeRole::kController : NodeRole::kBroker;
  RETURN_IF_ERROR(authority.IssueNode(arguments.directory, role, arguments.node_id, arguments.hosts,
                                      arguments.lifetime()));
  return absl::StrCat("Copy ", arguments.directory,
                      " to the node, and set tls.dir to its path there.");
}

absl::StatusOr<std::string> CreateClient(const CertArguments& arguments) {
  ASSIGN_OR_RETURN(const Authority authority, Authority::Open(arguments.authority));
  const std::string file = arguments.directory + "/client.toml";
  if (FileExists(file))
    return MakeError(v1::INVALID_REQUEST, file +
                                              " already exists. Choose another directory, or "
                                              "replace a certificate with 'conclave cert renew'");
  const auto issue = arguments.is_admin ? &Authority::IssueAdmin : &Authority::IssueClient;
  RETURN_IF_ERROR((authority.*issue)(arguments.directory, arguments.user, arguments.lifetime()));
  RETURN_IF_ERROR(WritePemFiles({{file, kCertificateCredentials, true}}, ExistingFile::kRefuse));
  return absl::StrCat(
      "To use it, set CONCLAVE_CLIENT_CONFIG to the path of ", file, ".",
      arguments.is_admin ? "" : "\nThe user may do nothing until 'conclave acl create' allows it.");
}

absl::StatusOr<std::string> CreateServer(const CertArguments& arguments) {
  ASSIGN_OR_RETURN(const Authority authority, Authority::Open(arguments.authority));
  RETURN_IF_ERROR(
      authority.IssueServer(arguments.directory, arguments.hosts, arguments.lifetime()));
  return absl::StrCat("To use it, run 'conclave console --tls-dir ", arguments.directory,
                      "'.\nBrowsers warn about the certificate unless they trust ",
                      arguments.directory, "/ca.crt.");
}

absl::StatusOr<std::string> RenewAll(const CertArguments& arguments) {
  ASSIGN_OR_RETURN(const Authority authority, Authority::Open(arguments.authority));
  for (const std::string& directory : arguments.directories) {
    const absl::Status renewed = authority.Renew(directory, arguments.hosts, arguments.lifetime());
    if (renewed.ok()) continue;
    if (&directory == &arguments.directories.front()) return renewed;
    return MakeError(ErrorCodeOf(renewed), renewed.message(), ". Only the directories before ",
                     directory, " were renewed");
  }
  return "Copy tls.crt and tls.key to where they are used. Nodes notice them without a restart.";
}

absl::StatusOr<std::string> TrustAll(const CertArguments& arguments) {
  RETURN_IF_ERROR(TrustAuthorities(arguments.directories, arguments.authorities));
  return "Copy ca.crt to all nodes and clients, also to those with passwords. Nodes notice it "
         "without a restart.";
}

// Adds the commands of the group.
class CertCommands {
 public:
  CertCommands(Command& group, const Globals& globals, Run& run)
      : group_(group), globals_(globals), run_(run) {}

  void AddAuthority() {
    Begin("authority", "Create the certificate authority of a cluster", &CreateAuthority,
          [](const CertArguments& given) {
            if (given.is_new_cluster + !given.cluster_id.empty() + !given.previous.empty() == 1)
              return;
            throw WrongUsage("give exactly one of --new-cluster, --cluster-id and --replaces");
          });
    AddNewDirectory("New directory for ca.crt and ca.key");
    command_->AddFlag("--new-cluster", arguments_->is_new_cluster,
                      "Generate the id of a cluster whose nodes are not formatted yet");
    command_->AddOption("--cluster-id", arguments_->cluster_id,
                        "Id of an existing cluster, as 'conclave node describe' shows it");
    command_
        ->AddOption("--replaces", arguments_->previous,
                    "Directory or ca.crt of the cluster's present authority, whose certificates "
                    "the new one may renew")
        ->ValueName("DIR")
        ->Suggest(Suggestion::kFiles);
    AddLifetime(kAuthorityLifetime);
  }

  void AddNode() {
    Begin("node", "Create the certificate of a broker or a controller", &CreateNode);
    AddNewDirectory("New directory for ca.crt, tls.crt and tls.key");
    AddSigningAuthority();
    command_->AddOption("--role", arguments_->role, "Role of the node")
        ->Required()
        ->Check(OneOf({"controller", "broker"}));
    command_
        ->AddOption("--node-id,--broker-id", arguments_->node_id,
                    "Id of the node (node.id or broker.id), 0 or more")
        ->Required();
    AddHosts(
        "Host name or IP address at which others reach the node (repeatable). Name the hosts of "
        "all its advertised listeners")
        ->Required();
    AddLifetime(kCertificateLifetime);
  }

  void AddClient() {
    Begin("client", "Create the certificate of a user or an administrator", &CreateClient);
    AddNewDirectory("New directory for ca.crt, tls.crt, tls.key and client.toml");
    AddSigningAuthority();
    command_->AddOption("--user", arguments_->user, "Name of the user; the principal is User:NAME")
        ->Required()
        ->Check(UserName());
    command_->AddFlag("--admin", arguments_->is_admin, "Allow the user everything, without ACLs");
    AddLifetime(kCertificateLifetime);
  }

  void AddServer() {
    Begin("server",
          "Create a certificate for the web console, which gives no rights in the cluster",
          &CreateServer);
    AddNewDirectory("New directory for ca.crt, tls.crt and tls.key");
    AddSigningAuthority();
    AddHosts("Host name or IP address at which browsers reach the console (repeatable)")
        ->Required();
    AddLifetime(kCertificateLifetime);
  }

  void AddRenew() {
    Begin(
        "renew", "Replace certificates by new ones with the same names, a new key and new dates",
        &RenewAll, [](const CertArguments& given) {
          if (given.hosts.empty() || given.directories.size() == 1) return;
          throw WrongUsage("--host changes the hosts of one certificate; name only one directory");
        });
    AddDirectories("Directories of nodes and clients");
    AddSigningAuthority();
    AddHosts("Replace the hosts of a node or a console by these (repeatable)");
    AddLifetime(kCertificateLifetime);
    command_->Footer(
        "The old certificate stays valid until it expires, or until its authority is replaced.");
  }

  void AddTrust() {
    Begin("trust", "Set the authorities that nodes and clients trust, in order to replace one",
          &TrustAll);
    AddDirectories("Directories of nodes and clients, whose ca.crt is replaced");
    command_
        ->AddOption(
            "--authority", arguments_->authorities,
            "Directory or PEM file of an authority (repeatable). All others are no longer trusted")
        ->ValueName("DIR")
        ->OneValuePerUse()
        ->Suggest(Suggestion::kFiles)
        ->Required();
    command_->Footer(
        "To replace the authority in 'ca' without an outage, run these commands. After each of "
        "the\n"
        "last three, copy the changed files to all nodes and clients before you go on.\n"
        "  conclave cert authority ca2 --replaces ca\n"
        "  conclave cert trust --authority ca --authority ca2 DIRECTORY...\n"
        "  conclave cert renew --authority ca2 DIRECTORY...\n"
        "  conclave cert trust --authority ca2 DIRECTORY...");
  }

  void AddShow() {
    Begin("describe", "Show whom certificates identify and when they expire, and check their keys",
          [](const CertArguments&) -> absl::StatusOr<std::string> { return ""; });
    command_
        ->AddOption("path", arguments_->directories, "Directories with certificates, or PEM files")
        ->Suggest(Suggestion::kFiles)
        ->Required();
  }

 private:
  static int RunAndShow(const Globals& globals, CertAction action, const CertArguments& arguments) {
    const absl::StatusOr<std::string> next = action(arguments);
    if (!next.ok()) return Report(next.status());
    const int exit_code =
        ShowCertificates(globals, arguments.directory.empty() ? arguments.directories
                                                              : std::vector{arguments.directory});
    if (!globals.json() && !next->empty()) std::cout << "\n" << *next << std::endl;
    return exit_code;
  }

  // Starts a command, to which the other methods then add options. `check` may throw WrongUsage.
  void Begin(const char* name, const char* help, CertAction action,
             void (*check)(const CertArguments&) = nullptr) {
    command_ = group_.AddCommand(name, help);
    arguments_ = std::make_shared<CertArguments>();
    command_->OnParsed([&globals = globals_, &run = run_, arguments = arguments_, action, check] {
      if (check != nullptr) check(*arguments);
      run = [&globals, arguments, action] { return RunAndShow(globals, action, *arguments); };
    });
  }

  void AddNewDirectory(const char* help) {
    command_->AddOption("directory", arguments_->directory, help)
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->Required();
  }

  void AddDirectories(const char* help) {
    command_->AddOption("directory", arguments_->directories, help)
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->Required();
  }

  void AddSigningAuthority() {
    command_
        ->AddOption("--authority", arguments_->authority, "Directory of the authority that signs")
        ->ValueName("DIR")
        ->Check(NotEmpty())
        ->Suggest(Suggestion::kFiles)
        ->Required();
  }

  Option* AddHosts(const char* help) {
    return command_->AddOption("--host", arguments_->hosts, help)->OneValuePerUse()->SplitAt(',');
  }

  void AddLifetime(Duration usual) {
    arguments_->valid_seconds = usual.milliseconds() / 1000;
    command_
        ->AddOption(
            "--valid-for", arguments_->valid_seconds,
            absl::StrCat("Time until the certificate expires, such as 90d or 12h (default: ",
                         arguments_->valid_seconds / kSecondsPerDay, "d)"))
        ->Transform(DurationToSeconds())
        ->Check(Range(1, 36500 * kSecondsPerDay))
        ->ValueName("TIME");
  }

  Command& group_;
  const Globals& globals_;
  Run& run_;
  Command* command_ = nullptr;
  std::shared_ptr<CertArguments> arguments_;
};

}  // namespace

void AddCertCommands(Command& app, const Globals& globals, Run& run) {
  Command* group =
      app.AddGroup("cert", "Create, renew and revoke the TLS certificates of a cluster");
  group->Footer(
      "'conclave cluster prepare' creates all certificates of a new cluster. By hand, with "
      "one\n'cert node' for each broker and each controller:\n"
      "  conclave cert authority ca --new-cluster\n"
      "  conclave cert node broker-1 --authority ca --role broker --node-id 1 --host "
      "b1.example.com\n"
      "  conclave cert client admin --authority ca --user admin --admin");
  CertCommands commands(*group, globals, run);
  commands.AddAuthority();
  commands.AddNode();
  commands.AddClient();
  commands.AddServer();
  commands.AddRenew();
  commands.AddTrust();
  commands.AddShow();
  AddRevocationCommands(*group, globals, run);
}

}  // namespace conclave::tools
