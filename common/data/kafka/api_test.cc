#include "common/data/kafka/api.h"

#include <gtest/gtest.h>

#include "common/data/kafka/error_code.h"

namespace conclave::kafka {
namespace {

TEST(ApiTest, FindsOnlyDefinedApis) {
  for (const Api& api : Apis()) EXPECT_EQ(FindApi(static_cast<int16_t>(api.key)), &api);
  const Api& fetch = *FindApi(1);
  EXPECT_STREQ(fetch.name, "Fetch");
  EXPECT_EQ(fetch.first_flexible_version, 12);
  EXPECT_FALSE(fetch.HasVersion(3));
  EXPECT_TRUE(fetch.HasVersion(4));
  EXPECT_EQ(FindApi(4), nullptr);
  EXPECT_EQ(FindApi(-1), nullptr);
}

TEST(ApiTest, NamesAnyKeyAndErrorCode) {
  EXPECT_STREQ(ApiName(4), "LeaderAndIsr");
  EXPECT_STREQ(ApiName(5000), "Unknown");
  EXPECT_EQ(static_cast<int>(ErrorCode::kKafkaStorageError), 56);
  EXPECT_STREQ(ErrorName(ErrorCode{-1}), "UNKNOWN_SERVER_ERROR");
  EXPECT_STREQ(ErrorName(ErrorCode{5000}), "UNKNOWN_ERROR_CODE");
}

}  // namespace
}  // namespace conclave::kafka
