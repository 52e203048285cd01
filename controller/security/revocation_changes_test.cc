#include "controller/security/revocation_changes.h"

#include <gmock/gmock.h>

namespace conclave::controller {
namespace {

TEST(RevocationChangesTest, OnlyLongExpiredCertificatesLeaveTheList) {
  constexpr int64_t kDayMs = 24 * 3600 * 1000;
  RevocationList list;
  const auto revoke = [&](char digit, int64_t expiry_day, int64_t today) {
    v1::RevokeCertificateRequest request;
    request.mutable_certificate()->set_id(std::string(48, digit));
    request.mutable_certificate()->set_expires_unix_ms(expiry_day * kDayMs);
    Now now;
    now.wall = WallTime::FromUnixMillis(today * kDayMs);
    const auto change = RevokeCertificate(list, request, now).value();
    for (const auto& record : change.batches.at(0).records()) list.Apply(record.revocation());
  };
  revoke('a', 0, 1);
  revoke('b', 10, 1);
  revoke('c', 99, 40);
  EXPECT_EQ(list.size(), 3u);
  revoke('c', 99, 41);
  EXPECT_EQ(ListRevocations(list).certificates_size(), 2);
  EXPECT_FALSE(list.Contains(std::string(48, 'b')));
}

}  // namespace
}  // namespace conclave::controller
