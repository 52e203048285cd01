#ifndef CONCLAVE_CONTROLLER_SERVER_SURVEY_H_
#define CONCLAVE_CONTROLLER_SERVER_SURVEY_H_

#include <functional>

#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/health/health.h"
#include "controller/core/health/quorum_health.h"

namespace conclave::controller {

// How long a node may take to answer.
inline constexpr Duration kSurveyTimeout = Duration::Seconds(2);

// Asks all active brokers at the same time to describe themselves, at their advertised addresses.
// This shows whether other machines can reach them there. `done` is called on the executor, with an
// answer or an error of each broker. The references must stay valid until then.
void AskBrokers(const MetadataImage& image, Transport& transport, Executor& executor,
                std::function<void(BrokerAnswers)> done, v1::DescribeBrokerRequest request = {});

// Sends DescribeBroker to all fenced brokers, and calls `done` with each broker's response or
// error.
void AskFencedBrokers(const MetadataImage& image, Transport& transport, Executor& executor,
                      std::function<void(BrokerAnswers)> done);

// Sends DescribeController to the voters of `quorum` and to the controllers in the brokers'
// configurations, which may belong to another quorum. Calls `done` with each response or error.
void AskControllers(const v1::DescribeQuorumResponse& quorum, const BrokerAnswers& brokers,
                    Transport& transport, Executor& executor,
                    std::function<void(ControllerAnswers)> done, bool with_settings = false);

// Asks all active brokers and then all controllers to describe themselves, and calls `done` with
// the responses.
void AskAllNodes(const MetadataImage& image, const v1::DescribeQuorumResponse& quorum,
                 Transport& transport, Executor& executor,
                 std::function<void(const BrokerAnswers&, const ControllerAnswers&)> done,
                 bool with_settings = false);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_SURVEY_H_
