#include "controller/server/log_room.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"

namespace conclave::controller {
namespace {

TEST(LogRoomTest, RefusesWhatRaftWouldRefuse) {
  const auto code = [](size_t uncommitted_mib, size_t count, size_t mib) {
    v1::MetadataBatch batch;
    batch.add_records()->mutable_config()->set_value(std::string(mib << 20, 'v'));
    return ErrorCodeOf(CheckRoomInLog(uncommitted_mib << 20, Batches(count, batch)));
  };
  EXPECT_EQ(code(0, 4, 7), v1::NONE);
  EXPECT_EQ(code(0, 5, 7), v1::INVALID_REQUEST);
  EXPECT_EQ(code(0, 1, 8), v1::INVALID_REQUEST);
  EXPECT_EQ(code(31, 1, 1), v1::OVERLOADED);
  EXPECT_EQ(code(60, 0, 0), v1::NONE);
}

}  // namespace
}  // namespace conclave::controller
