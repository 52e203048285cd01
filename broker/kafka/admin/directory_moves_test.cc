#include "broker/kafka/admin/directory_moves.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

using KafkaDirectoryMovesTest = KafkaTest;

TEST_F(KafkaDirectoryMovesTest, AnswersEachReplicaWithKafkasError) {
  Provide(admin_methods::kDescribeBroker, [](const auto&) {
    v1::DescribeBrokerResponse broker;
    for (const char* path : {"/good", "/failed"}) broker.add_directories()->set_path(path);
    broker.mutable_directories(1)->set_state(v1::DIRECTORY_STATE_OFFLINE);
    return broker;
  });
  const auto received =
      Provide(admin_methods::kReassignPartitions,
              [](const auto& request) -> absl::StatusOr<v1::ReassignPartitionsResponse> {
                if (request.topic() == "moving")
                  return MakeError(v1::INVALID_REQUEST, "it is moving");
                v1::ReassignPartitionsResponse response;
                response.add_partitions()->add_brokers(request.topic() == "here" ? 1 : 2);
                return response;
              });
  AlterReplicaLogDirsRequest request;
  request.dirs = {{"/good", {{"here", {0}}, {"elsewhere", {0}}, {"moving", {0}}}},
                  {"/failed", {{"here", {1}}}},
                  {"/unknown", {{"here", {2}}}}};
  std::vector<ErrorCode> errors;
  for (const auto& topic : Ask(2, request).results)
    errors.push_back(topic.partitions.at(0).error_code);
  using enum ErrorCode;
  EXPECT_EQ(errors, (std::vector{kNone, kReplicaNotAvailable, kReplicaNotAvailable,
                                 kKafkaStorageError, kLogDirNotFound}));
  ASSERT_EQ(received->size(), 3u);
  EXPECT_EQ(received->at(0).directory().path(), "/good");
  EXPECT_TRUE(received->at(0).uses_kafka_throttle());
}

}  // namespace

}  // namespace conclave::kafka
