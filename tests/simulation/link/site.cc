#include "tests/simulation/link/site.h"

#include <algorithm>
#include <memory>
#include <optional>

namespace conclave::link_sim {
namespace {

// This is enough for the timeouts of a session, a request to the source and a transaction.
constexpr Duration kProgressWithin = Duration::Seconds(120);

}  // namespace

void Site::Check(const std::string& problem) {
  if (!problem.empty()) cluster_.Break(name_ + ": " + problem);
}

void Site::Await(const std::string& failure, const std::function<std::string()>& obstacle) {
  const MonotonicTime until = std::max(now(), faults_end_) + kProgressWithin;
  std::string last;
  while (!is_broken()) {
    const std::string found = obstacle();
    if (found.empty()) return;
    if (now() > until) return Check(failure + ": " + found);
    if (std::exchange(last, found) != found) plane().WriteTrace("wait, because " + found);
    cluster_.RunFor(Duration::Milliseconds(200));
  }
}

void Site::AwaitWhole() {
  if (now() <= faults_end_) cluster_.RunFor(faults_end_ - now());
  Await("the cluster does not recover", [this] {
    cluster_.ReadRotten();
    return cluster_.WhyNotEverythingIsWhole();
  });
}

absl::StatusOr<Buffer> Site::Exchange(const char* method, Buffer request, int broker) {
  constexpr Duration kLimit = Duration::Seconds(10);
  const auto answer = std::make_shared<std::optional<absl::StatusOr<Buffer>>>();
  cluster_.transport().Call(
      ControlPlane::EndpointTextOf(broker < 0 ? plane().AnyBroker(random_) : broker), method,
      std::move(request), {.deadline = now() + kLimit}, cluster_.executor(),
      [answer](absl::StatusOr<Buffer> bytes) { *answer = std::move(bytes); });
  cluster_.RunUntil(kLimit * 2, [&] { return answer->has_value(); });
  return answer->value_or(absl::UnknownError("the simulation has ended"));
}

}  // namespace conclave::link_sim
