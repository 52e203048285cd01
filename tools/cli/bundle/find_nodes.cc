#include "tools/cli/bundle/find_nodes.h"

#include <future>

#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/metadata.pb.h"
#include "tools/cli/bundle/node_caller.h"

namespace conclave::tools {
namespace {

// Three rounds reach all nodes: a controller that is not active names the active one, and that
// names the brokers.
constexpr int kRounds = 3;

// The running requests to one address, whose role may be unknown. Errors are expected here. The
// parts of the bundle ask again, and report them.
class Probe {
 public:
  Probe(NodeCaller& caller, const std::string& address)
      : address_(address),
        broker_(caller.Start(address, admin_methods::kDescribeBroker, {})),
        metadata_(caller.Start(address, metadata_methods::kGetMetadata, {})),
        cluster_(caller.Start(address, admin_methods::kDescribeCluster, {})),
        quorum_(caller.Start(address, admin_methods::kDescribeQuorum, {})) {}

  // Waits for the answers, and adds the nodes that they name.
  void Finish(NodeDirectory& directory) {
    AddBrokerItself(broker_.get(), directory);
    // Only the controller knows the fenced brokers. Without a quorum, a broker knows the others.
    AddBrokers(cluster_.get(), directory);
    AddBrokers(metadata_.get(), directory);
    AddControllers(quorum_.get(), directory);
  }

 private:
  void AddBrokerItself(const absl::StatusOr<v1::DescribeBrokerResponse>& broker,
                       NodeDirectory& directory) const {
    const v1::ErrorCode code = ErrorCodeOf(broker.status());
    if (code == v1::NETWORK_EXCEPTION || code == v1::REQUEST_TIMED_OUT) return;
    KnownNode self{.address = address_, .has_answered = true};
    // A controller does not serve this method.
    if (code == v1::UNSUPPORTED_VERSION) self.role = NodeRole::kController;
    if (broker.ok()) {
      self.role = NodeRole::kBroker;
      self.id = broker->broker_id();
      for (const std::string& controller : broker->controllers()) {
        directory.Add({controller, NodeRole::kController});
      }
    }
    directory.Add(self);
  }

  template <class Response>
  static void AddBrokers(const absl::StatusOr<Response>& response, NodeDirectory& directory) {
    if (!response.ok()) return;
    for (const auto& broker : response->brokers()) {
      directory.Add({broker.endpoint(), NodeRole::kBroker, broker.broker_id()});
    }
  }

  static void AddControllers(const absl::StatusOr<v1::DescribeQuorumResponse>& quorum,
                             NodeDirectory& directory) {
    if (ErrorCodeOf(quorum.status()) == v1::NOT_CONTROLLER) {
      directory.Add({ErrorFromStatus(quorum.status()).hint().endpoint(), NodeRole::kController});
    }
    if (!quorum.ok()) return;
    for (const auto* members : {&quorum->voters(), &quorum->observers()}) {
      for (const v1::QuorumMember& member : *members) {
        directory.Add({member.endpoint(), NodeRole::kController, member.node_id()});
      }
    }
  }

  std::string address_;
  std::future<absl::StatusOr<v1::DescribeBrokerResponse>> broker_;
  std::future<absl::StatusOr<v1::GetMetadataResponse>> metadata_;
  std::future<absl::StatusOr<v1::DescribeClusterResponse>> cluster_;
  std::future<absl::StatusOr<v1::DescribeQuorumResponse>> quorum_;
};

}  // namespace

std::vector<KnownNode> FindNodes(const std::vector<std::string>& bootstrap,
                                 const ClientSecurity& security, Duration timeout) {
  NodeCaller caller(security, timeout);
  NodeDirectory directory;
  for (const std::string& address : bootstrap) directory.Add({address});
  for (int round = 0; round < kRounds; ++round) {
    std::vector<Probe> probes;
    for (const std::string& address : directory.TakeNewAddresses()) {
      probes.emplace_back(caller, address);
    }
    for (Probe& probe : probes) probe.Finish(directory);
  }
  return directory.Nodes();
}

}  // namespace conclave::tools
