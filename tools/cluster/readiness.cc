#include "tools/cluster/readiness.h"

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/admin/security_requests.h"
#include "client/base/denial.h"
#include "client/config/credentials.h"
#include "client/config/secret_file.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/types/ids.h"
#include "common/data/config/endpoint.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/metadata_methods.h"
#include "common/network/rpc/security_methods.h"
#include "tools/cluster/log_file.h"

namespace conclave::tools {
namespace {

constexpr Duration kPollInterval = Duration::Milliseconds(20);
constexpr Duration kAttemptTimeout = Duration::Seconds(2);

// Sends requests to nodes and waits for their answers.
class Prober {
 public:
  explicit Prober(const ClientSecurity& login)
      : transport_(std::make_unique<GrpcTransport>(login)) {}
  ~Prober() {
    transport_.reset();
    executor_.Stop();
  }

  template <class Request, class Response>
  std::future<absl::StatusOr<Response>> Begin(const std::string& endpoint,
                                              const Method<Request, Response>& method,
                                              const Request& request = {}) {
    auto answer = std::make_shared<std::promise<absl::StatusOr<Response>>>();
    CallMethod(*transport_, endpoint, method, request, {.deadline = clock_.Now() + kAttemptTimeout},
               executor_,
               [answer](absl::StatusOr<Response> r) { answer->set_value(std::move(r)); });
    return answer->get_future();
  }

  template <class Request, class Response>
  absl::StatusOr<Response> Ask(const std::string& endpoint, const Method<Request, Response>& method,
                               const Request& request = {}) {
    return Begin(endpoint, method, request).get();
  }

  void Pause() {
    std::promise<void> over;
    executor_.PostAfter(kPollInterval, [&] { over.set_value(); });
    over.get_future().wait();
  }

  MonotonicTime Now() const { return clock_.Now(); }

 private:
  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.name = "prober"}};
  std::unique_ptr<GrpcTransport> transport_;
};

// What a node still lacks to be ready.
struct Missing {
  const LocalNode* node;
  std::string what;
  v1::ErrorCode code = v1::REQUEST_TIMED_OUT;
};
using Check = std::function<std::optional<Missing>(Prober&)>;

absl::Status CheckProcesses(FileSystem& fs, const std::vector<const LocalNode*>& nodes) {
  for (const LocalNode* node : nodes) {
    if (StateOf(node->process) != ProcessState::kGone || node->IsDecommissioned()) continue;
    return MakeError(v1::NOT_READY, node->name, " has ended: ", LastLogMessage(fs, node->log_file),
                     " (the whole log is in ", node->log_file, ")");
  }
  return absl::OkStatus();
}

absl::Status WaitFor(FileSystem& fs, const ClientSecurity& login,
                     const std::vector<const LocalNode*>& nodes, const Check& check,
                     Duration timeout) {
  Prober prober(login);
  const MonotonicTime deadline = prober.Now() + timeout;
  for (;;) {
    const std::optional<Missing> missing = check(prober);
    // Checked last, because a process may have ended after its answer.
    RETURN_IF_ERROR(CheckProcesses(fs, nodes));
    if (!missing) return absl::OkStatus();
    if (prober.Now() >= deadline) {
      return MakeError(missing->code, absl::StrCat(missing->node->name, " ", missing->what,
                                                   ". The end of ", missing->node->log_file, ":\n",
                                                   EndOfLog(fs, missing->node->log_file)));
    }
    prober.Pause();
  }
}

std::string ClusterIdText(const std::string& bytes) {
  const auto id = ClusterId::FromBytes(bytes);
  return id ? id->ToString() : "";
}

std::string NotOurs(const LocalCluster& cluster, const LocalNode& node, const std::string& bytes) {
  return absl::StrCat("cannot be reached: the node at ", node.endpoint(), " belongs to cluster ",
                      ClusterIdText(bytes), ", but the cluster in ", cluster.dir(), " is ",
                      cluster.cluster_id());
}

// Gets the description of the cluster from the first controller that answers.
std::optional<Missing> AskControllers(const LocalCluster& cluster, Prober& prober,
                                      v1::DescribeClusterResponse& description) {
  const LocalNode* first = nullptr;
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kController) continue;
    if (first == nullptr) first = &node;
    auto response = prober.Ask(node.endpoint(), admin_methods::kDescribeCluster);
    if (client::IsDenial(response.status())) {
      return Missing{&node, absl::StrCat("refuses this command: ", Describe(response.status()))};
    }
    if (!response.ok()) continue;
    if (ClusterIdText(response->cluster_id()) != cluster.cluster_id()) {
      return Missing{&node, NotOurs(cluster, node, response->cluster_id()),
                     v1::INCONSISTENT_CLUSTER_ID};
    }
    description = *std::move(response);
    return std::nullopt;
  }
  return Missing{first, "and the other controllers have no leader yet"};
}

// Returns true if the broker's configuration names this endpoint.
bool IsEndpointOf(const LocalNode& node, const std::string& text) {
  const auto endpoint = ParseEndpoint(text);
  return endpoint.ok() && (*endpoint == node.listener || *endpoint == node.advertised);
}

std::optional<Missing> WhatIsMissing(const LocalCluster& cluster,
                                     const std::vector<const LocalNode*>& nodes, Prober& prober) {
  v1::DescribeClusterResponse description;
  if (auto missing = AskControllers(cluster, prober, description)) return missing;
  for (const LocalNode* node : nodes) {
    if (node->role != NodeRole::kBroker || node->IsDecommissioned()) continue;
    std::string missing = "is not active yet";
    for (const v1::BrokerDescription& broker : description.brokers()) {
      if (broker.broker_id() != node->id || broker.state() != v1::BROKER_LIFECYCLE_ACTIVE) continue;
      missing = IsEndpointOf(*node, broker.endpoint())
                    ? ""
                    : absl::StrCat("is registered at ", broker.endpoint(), ", not at ",
                                   node->endpoint(), ", which ", node->config_file,
                                   " sets; a node reads this file only when it starts");
    }
    if (!missing.empty()) return Missing{node, missing};
  }
  return std::nullopt;
}

std::optional<Missing> DoesNotAnswer(const LocalNode& node, Prober& prober) {
  if (node.IsDecommissioned()) return std::nullopt;
  const auto answer = prober.Ask(node.endpoint(), admin_methods::kDescribeQuorum);
  const v1::ErrorCode code = ErrorCodeOf(answer.status());
  if (code != v1::NETWORK_EXCEPTION && code != v1::REQUEST_TIMED_OUT) return std::nullopt;
  return Missing{&node, "does not answer"};
}

// Returns the first error in the response of a controller.
template <class Response>
absl::Status FirstError(const absl::StatusOr<Response>& response) {
  absl::Status status = response.status();
  for (int i = 0; status.ok() && i < response->errors_size(); ++i) {
    status = StatusFromError(response->errors(i));
  }
  return status;
}

// Sends a change to each controller, until the active one has made it.
template <class Request, class Response>
std::optional<Missing> Change(const LocalCluster& cluster, Prober& prober,
                              const Method<Request, Response>& method, const Request& request) {
  std::optional<Missing> missing;
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kController) continue;
    const absl::Status status = FirstError(prober.Ask(node.endpoint(), method, request));
    if (status.ok()) return std::nullopt;
    if (missing && ErrorCodeOf(status) == v1::NOT_CONTROLLER) continue;
    missing = Missing{&node, absl::StrCat("did not create the user admin: ", Describe(status))};
  }
  return missing;
}

std::optional<Missing> RefusesLogin(const LocalCluster& cluster, Prober& prober) {
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kBroker) continue;
    const auto answer = prober.Ask(node.endpoint(), metadata_methods::kGetMetadata);
    if (answer.ok()) continue;
    return Missing{&node, absl::StrCat("does not accept the password of the user admin: ",
                                       Describe(answer.status()))};
  }
  return std::nullopt;
}

}  // namespace

bool QuorumRuns(const LocalCluster& cluster) {
  size_t controllers = 0;
  size_t running = 0;
  for (const LocalNode& node : cluster.nodes()) {
    if (node.role != NodeRole::kController) continue;
    ++controllers;
    running += StateOf(node.process) == ProcessState::kRunning;
  }
  return 2 * running > controllers;
}

absl::Status WaitUntilClusterIsReady(FileSystem& fs, const LocalCluster& cluster,
                                     const ClientSecurity& login, Duration timeout) {
  std::vector<const LocalNode*> nodes;
  for (const LocalNode& node : cluster.nodes()) nodes.push_back(&node);
  return WaitFor(
      fs, login, nodes, [&](Prober& prober) { return WhatIsMissing(cluster, nodes, prober); },
      timeout);
}

absl::Status CreateAdminUser(FileSystem& fs, const LocalCluster& cluster,
                             const ClientSecurity& login, Duration timeout) {
  const LocalSecurity security = cluster.security();
  ASSIGN_OR_RETURN(const auto password, client::ReadSecret(security.password_file()));
  ASSIGN_OR_RETURN(const auto password_login, client::LoadCredentials(security.PasswordLogin()));
  v1::CreateAclsRequest acls;
  for (v1::Acl& acl : client::AclsForEverything(absl::StrCat("User:", security.kAdminUser))) {
    *acls.add_acls() = std::move(acl);
  }
  v1::AlterUsersRequest users;
  *users.add_changes() = client::PasswordChange(security.kAdminUser, password);
  // The ACLs come first, so a broker that knows the password also knows them.
  const Check create = [&](Prober& prober) {
    const auto missing = Change(cluster, prober, security_methods::kCreateAcls, acls);
    return missing ? missing : Change(cluster, prober, security_methods::kAlterUsers, users);
  };
  const Check log_in = [&](Prober& prober) { return RefusesLogin(cluster, prober); };
  RETURN_IF_ERROR(WaitFor(fs, login, cluster.Running(), create, timeout));
  RETURN_IF_ERROR(WaitFor(fs, password_login, cluster.Running(), log_in, timeout));
  return security.MarkAdminCreated();
}

absl::Status WaitUntilNodesTakePart(FileSystem& fs, const LocalCluster& cluster,
                                    const ClientSecurity& login,
                                    const std::vector<LocalNode*>& nodes, Duration timeout) {
  std::vector<const LocalNode*> all(nodes.begin(), nodes.end());
  std::vector<const LocalNode*> brokers;
  for (const LocalNode* node : all) {
    if (node->role == NodeRole::kBroker) brokers.push_back(node);
  }
  return WaitFor(
      fs, login, all,
      [&](Prober& prober) -> std::optional<Missing> {
        // Waits for a leader and for the restarted brokers, but only if a majority of the
        // controllers runs. If only one controller is restarted, it is enough that it answers. With
        // a new disk it may not vote, so the cluster may have no leader yet.
        if (QuorumRuns(cluster) && (!brokers.empty() || all.size() > 1)) {
          if (auto missing = WhatIsMissing(cluster, brokers, prober)) return missing;
        }
        for (const LocalNode* node : all) {
          if (auto missing = DoesNotAnswer(*node, prober)) return missing;
        }
        return std::nullopt;
      },
      timeout);
}

absl::Status CheckClusterId(const LocalCluster& cluster, const ClientSecurity& login,
                            const std::vector<const LocalNode*>& nodes) {
  Prober prober(login);
  std::vector<std::pair<const LocalNode*, std::future<absl::StatusOr<v1::GetMetadataResponse>>>>
      brokers;
  std::vector<std::pair<const LocalNode*, std::future<absl::StatusOr<v1::DescribeQuorumResponse>>>>
      controllers;
  for (const LocalNode* node : nodes) {
    // Brokers and controllers get requests that they can answer alone.
    if (node->role == NodeRole::kBroker) {
      brokers.emplace_back(node, prober.Begin(node->endpoint(), metadata_methods::kGetMetadata));
    } else {
      controllers.emplace_back(node,
                               prober.Begin(node->endpoint(), admin_methods::kDescribeQuorum));
    }
  }
  absl::Status status;
  const auto check = [&](auto& asked) {
    for (auto& [node, answer] : asked) {
      const auto response = answer.get();
      if (!response.ok() || ClusterIdText(response->cluster_id()) == cluster.cluster_id()) continue;
      status = MakeError(v1::INCONSISTENT_CLUSTER_ID, node->name, " ",
                         NotOurs(cluster, *node, response->cluster_id()),
                         "; nothing was changed. Choose the cluster with --bootstrap, or "
                         "restart the local one. If its controllers were formatted again, "
                         "see 'The quorum is lost' in docs/emergencies.md instead");
    }
  };
  check(brokers);
  check(controllers);
  return status;
}

}  // namespace conclave::tools
