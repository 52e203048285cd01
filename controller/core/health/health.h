#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_HEALTH_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_HEALTH_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/health/quorum_health.h"

namespace conclave::controller {

// The answer of each broker to DescribeBroker, or the error of the call. Brokers that were not
// asked are missing.
using BrokerAnswers = std::map<BrokerId, absl::StatusOr<v1::DescribeBrokerResponse>>;

// Everything that the active controller knows about the state of the cluster.
struct HealthInputs {
  const MetadataImage& image;
  const ReplicaReports& reports;
  // Why brokers are fenced, as text for operators. If a fenced broker is missing, it has not sent a
  // heartbeat to this controller since it registered.
  const std::map<BrokerId, std::string>& fenced_reasons;
  const v1::DescribeQuorumResponse& quorum;
  // How long a voter may be silent before it counts as down.
  Duration voter_silence;
  const BrokerAnswers& answers;
  // The brokers that may not register because their metadata has diverged from the controller's,
  // with the reasons.
  std::map<BrokerId, std::string> other_histories = {};
  ControllerAnswers controller_answers = {};
  // The answers of fenced brokers, which may be running without a session.
  BrokerAnswers fenced_answers = {};
};

// Returns one of the HEALTH_PROBLEM_PARTITIONS_… values, or HEALTH_PROBLEM_UNSPECIFIED if all
// replicas of the partition are in sync. Replicas that a reassignment adds or removes do not count.
v1::HealthProblem ProblemOf(const Topic& topic, const Partition& partition);

// Returns a text such as "the records at offsets 5 to 7 in DIRECTORY".
std::string DescribeSetAside(const ReplicaReports::SetAside& records);

// Finds everything that does not work as it should. Partitions with the same problem for the same
// reason are one finding.
v1::GetHealthResponse AssessHealth(const HealthInputs& inputs);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_HEALTH_H_
