#include "common/security/access/policy_store.h"

#include <gtest/gtest.h>

namespace conclave::security {
namespace {

TEST(PolicyStoreTest, ReturnsTheLatestValueOfEachStore) {
  PolicyStore stores[2];
  for (int round = 0; round < 2; ++round) {
    const SecurityMetadata values[2];
    for (const int i : {0, 1}) stores[i].Publish(values[i]);
    for (const int i : {0, 0, 1, 0}) EXPECT_EQ(&*stores[i].Get().acls, &*values[i].acls);
  }
}

}  // namespace

}  // namespace conclave::security
