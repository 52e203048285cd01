#include "broker/partition/leadership/contact_lease.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

MonotonicTime Second(int n) { return MonotonicTime() + Duration::Seconds(n); }

TEST(ContactLeaseTest, CopiesSeeAnExtensionAndNothingShortensIt) {
  ContactLease lease(Second(2));
  const ContactLease copy = lease;
  EXPECT_TRUE(lease.Extend(Second(4), Second(1)));
  EXPECT_TRUE(lease.Extend(Second(3), Second(1)));
  EXPECT_EQ(copy.ends_at(), Second(4));
}

TEST(ContactLeaseTest, StaysEnded) {
  ContactLease lease(Second(2));
  EXPECT_FALSE(lease.Extend(Second(4), Second(2)));
  EXPECT_EQ(lease.ends_at(), Second(2));
}

}  // namespace
}  // namespace conclave::broker
