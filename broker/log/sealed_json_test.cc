#include "broker/log/checkpoints/sealed_json.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"

namespace conclave::log {
namespace {

TEST(SealedJsonTest, ANumberThatIsNoIntegerIsDamage) {
  SimFileSystem fs;
  ASSERT_TRUE(WriteSealedJson(fs, "file", 1, {{"offsets", {1, 2}}}).ok());
  EXPECT_TRUE(ReadSealedJson(fs, "file", 1).ok());
  ASSERT_TRUE(WriteSealedJson(fs, "file", 1, {{"offsets", {1, 4e21}}}).ok());
  EXPECT_EQ(ErrorCodeOf(ReadSealedJson(fs, "file", 1).status()), v1::STORAGE_ERROR);
}

}  // namespace
}  // namespace conclave::log
