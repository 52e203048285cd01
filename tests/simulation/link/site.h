#ifndef CONCLAVE_TESTS_SIMULATION_LINK_SITE_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_SITE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/buffer/message_buffer.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/network/rpc/client.h"
#include "glog/logging.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/link/site_history.h"

namespace conclave::link_sim {

using cluster_sim::Coverage;
using control_sim::ControlPlane;

// One of two simulated clusters, with its history. Its functions that wait let both clusters run,
// and return at once after a violation.
class Site {
 public:
  Site(std::string name, uint64_t seed, const ControlPlane::Options& options, Coverage& coverage)
      : name_(std::move(name)),
        coverage_(coverage),
        cluster_(seed, options),
        random_(Random(seed).Fork("site")) {}

  const std::string& name() const { return name_; }
  cluster_sim::Cluster& cluster() { return cluster_; }
  ControlPlane& plane() { return cluster_.plane(); }
  SiteHistory& history() { return history_; }
  Coverage& coverage() { return coverage_; }
  Random& random() { return random_; }
  MonotonicTime now() { return cluster_.scheduler().now(); }
  bool is_broken() const { return !cluster_.violation().empty(); }
  // Reports a violation, unless `problem` is empty.
  void Check(const std::string& problem);

  // The time limit of Await() begins only at `end`.
  void ExpectFaultsUntil(MonotonicTime end) { faults_end_ = end; }
  // Waits until `obstacle` returns "". Reports `failure` if that takes too long.
  void Await(const std::string& failure, const std::function<std::string()>& obstacle);
  // Waits until the faults have ended, and all replicas are in sync.
  void AwaitWhole();

  // Sends one request to a broker, by default to a random one, and waits for the answer.
  template <class Request, class Response>
  absl::StatusOr<Response> Ask(const Method<Request, Response>& method, const Request& request,
                               int broker = -1) {
    ASSIGN_OR_RETURN(const Buffer bytes, Exchange(method.name, SerializeToBuffer(request), broker));
    Response response;
    CHECK(ParseFromBuffer(bytes, &response));
    return response;
  }
  // Repeats a request until it succeeds.
  template <class Request, class Response>
  Response Repeat(const Method<Request, Response>& method, const Request& request) {
    absl::StatusOr<Response> response;
    Await(std::string(method.name) + " fails", [&] {
      response = Ask(method, request);
      return response.ok() ? "" : Describe(response.status());
    });
    return response.value_or(Response());
  }
  // Repeats a request until it has had its effect, whatever the answers are.
  template <class Request, class Response>
  void RepeatUntil(const Method<Request, Response>& method, const Request& request,
                   const std::function<bool()>& has_effect) {
    Await(std::string(method.name) + " has no effect", [&] {
      const absl::StatusOr<Response> response = Ask(method, request);
      if (has_effect()) return std::string();
      return response.ok() ? "it returns " + response->ShortDebugString()
                           : Describe(response.status());
    });
  }

 private:
  absl::StatusOr<Buffer> Exchange(const char* method, Buffer request, int broker);

  const std::string name_;
  Coverage& coverage_;
  cluster_sim::Cluster cluster_;
  SiteHistory history_{cluster_};
  Random random_;
  MonotonicTime faults_end_;
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_SITE_H_
