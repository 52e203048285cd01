#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_WORLD_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_WORLD_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/method.h"
#include "common/testing/sim/sim_scheduler.h"
#include "google/protobuf/message.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::operator_sim {

using control_sim::ControlPlane;

// A cluster, and the machines of its clients.
struct Site {
  Site(const Random& random, const ControlPlane::Options& options) : plane(random, options) {}

  std::vector<int> RunningBrokers() const;
  void KillAllNodes();

  ControlPlane plane;
  cluster_sim::ClientHost terminal{plane.scheduler(), plane.network(), "operator"};
  cluster_sim::ClientHost producer{plane.scheduler(), plane.network(), "producer"};
  cluster_sim::ClientHost worker{plane.scheduler(), plane.network(), "worker"};
  cluster_sim::ClientHost reader{plane.scheduler(), plane.network(), "reader"};
};

// The operator's cluster and the source of its links, in one virtual time. The methods that wait
// let the time pass, and return at once after a violation.
class World : private ControlPlane::Observer {
 public:
  World(const Random& random, ControlPlane::Options options, bool has_source);
  ~World() override;

  Site& site() { return sites_.back(); }
  ControlPlane& plane() { return site().plane; }
  // Returns nullptr if the simulation has no links.
  Site* source() { return source_.get(); }
  // Destroys all machines of the cluster, and starts an empty cluster with the same object store.
  void ReplaceCluster();

  // Returns the newest committed metadata. It changes while the time passes.
  const MetadataImage& image() const { return image_; }
  // `observer` gets the previous metadata after each change of image().
  void SetObserver(std::function<void(const MetadataImage&)> observer) {
    observer_ = std::move(observer);
  }

  SimScheduler& scheduler() { return scheduler_; }
  MonotonicTime now() const { return scheduler_.now(); }
  Random& random() { return random_; }
  template <class List>
  auto Choose(const List& list) {
    return list[random_.Below(std::size(list))];
  }
  cluster_sim::Coverage& coverage() { return coverage_; }
  const std::string& violation() { return plane().violation(); }
  // Reports a violation, unless `problem` is empty.
  void Check(const std::string& problem);

  // Returns true as soon as `done` does, or false after `limit`.
  bool RunUntil(Duration limit, const std::function<bool()>& done);
  void RunFor(Duration duration) {
    RunUntil(duration, [] { return false; });
  }
  // Waits until `obstacle` returns "". Reports `failure` as a violation after two minutes, or after
  // seven if replicas are moving.
  void Await(const std::string& failure, const std::function<std::string()>& obstacle);
  // Returns "" if all nodes run, and all replicas of all topics are in sync.
  std::string WhyNotWhole();

  // Sends a request to one running broker after the other, until one is responsible for it. An
  // error of an item in the response counts as the error of the request.
  absl::Status Call(Site& site, const std::string& method, const google::protobuf::Message& request,
                    google::protobuf::Message& response);
  template <class Request, class Response>
  absl::StatusOr<Response> Ask(const Method<Request, Response>& method, const Request& request) {
    Response response;
    RETURN_IF_ERROR(Call(site(), method.name, request, response));
    return response;
  }

 private:
  void OnImage(int node, const MetadataImage& image) override;
  void OnActive(int, Term) override {}
  void StartCluster();
  absl::StatusOr<Buffer> Exchange(Site& site, int broker, const std::string& method,
                                  Buffer request);

  SimScheduler scheduler_;
  Random random_;
  ControlPlane::Options options_;
  cluster_sim::Coverage coverage_;
  std::unique_ptr<Site> source_;
  // Replaced clusters stay in this list, because events still refer to them.
  std::deque<Site> sites_;
  MetadataImage image_;
  std::function<void(const MetadataImage&)> observer_;
};

// Parses Protobuf's text format. Ends the process if the text is invalid.
void ParseText(const std::string& text, google::protobuf::Message& message);
template <class Message>
Message FromText(const std::string& text) {
  Message message;
  ParseText(text, message);
  return message;
}

// Returns "" for OK, and otherwise the error as a text.
inline std::string ProblemIn(const absl::Status& status) {
  return status.ok() ? "" : Describe(status);
}

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_WORLD_H_
