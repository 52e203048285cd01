#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "common/data/metadata/testing.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/link_methods.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/security_methods.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

// Counts the bytes of records that a stream delivers.
class CountingReader : public MessageHandler<v1::FetchResponse> {
 public:
  void OnMessage(v1::FetchResponse response) override {
    bytes += response.partitions(0).batches().size();
  }
  void OnClosed(absl::Status status) override { closed = ErrorCodeOf(status); }

  size_t bytes = 0;
  std::optional<v1::ErrorCode> closed;
};

// The user ada may read the topic "t", and never the topic "secret".
class UserAccess : public Scenario {
 protected:
  using ReadStream = TypedClientStream<v1::FetchRequest, v1::FetchResponse>;

  UserAccess() : Scenario(ControlPlane::Options{.is_secured = true}) {}

  void SetUp() override {
    for (const char* topic : {"t", "secret"}) ASSERT_EQ(cluster_.CreateTopic(topic, 1, 3), "");
    SetAcl("t", true);
    cluster_.RunFor(Duration::Seconds(1));
  }

  // Tries all brokers until one confirms the change.
  void SetAcl(const std::string& topic, bool exists) {
    v1::CreateAclsRequest create;
    *create.add_acls() =
        metadata_testing::AclFor("ada", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, topic);
    v1::DeleteAclsRequest remove;
    remove.add_filters()->set_name(topic);
    for (int i = 0; i < 20; ++i) {
      const int broker = kFirstBroker + i % 3;
      if (exists ? Ask(broker, security_methods::kCreateAcls, create).ok()
                 : Ask(broker, security_methods::kDeleteAcls, remove).ok())
        return;
    }
    FAIL() << "no broker has confirmed the ACL";
  }

  static v1::FetchRequest FetchOf(const std::string& topic) {
    v1::FetchRequest request;
    request.set_max_wait_ms(1);
    request.add_partitions()->set_topic(topic);
    return request;
  }
  v1::ErrorCode Fetch(int broker, const std::string& topic) {
    std::optional<v1::ErrorCode> code;
    CallMethod(*ada_, ControlPlane::EndpointTextOf(broker), fetch_methods::kFetch, FetchOf(topic),
               {.deadline = cluster_.scheduler().now() + Duration::Seconds(1)}, cluster_.executor(),
               [&](absl::StatusOr<v1::FetchResponse> response) {
                 code = response.ok() ? response->partitions(0).error().code()
                                      : ErrorCodeOf(response.status());
               });
    cluster_.RunUntil(kTimeout, [&] { return code.has_value(); });
    return code.value_or(v1::REQUEST_TIMED_OUT);
  }
  template <class Request, class Response>
  void ExpectRefused(const Method<Request, Response>& method) {
    std::optional<v1::ErrorCode> code;
    CallMethod(*ada_, ControlPlane::EndpointTextOf(kFirstBroker), method, Request(),
               {.deadline = cluster_.scheduler().now() + Duration::Seconds(5)}, cluster_.executor(),
               [&](absl::StatusOr<Response> response) { code = ErrorCodeOf(response.status()); });
    cluster_.RunUntil(kTimeout, [&] { return code.has_value(); });
    EXPECT_EQ(code, v1::CLUSTER_AUTHORIZATION_FAILED) << method.name;
  }
  std::unique_ptr<ReadStream> OpenStream(CountingReader& reader) {
    auto stream = std::make_unique<ReadStream>(
        *ada_, ControlPlane::EndpointTextOf(cluster_.LeaderOf("t", 0)), fetch_methods::kFetchStream,
        CallOptions(), cluster_.executor(), &reader);
    stream->Send(FetchOf("t"));
    return stream;
  }

  const std::unique_ptr<Transport> ada_ = plane().network().Join("user-ada");
};

TEST_P(UserAccess, CrashesNeitherGrantNorTakeAPermission) {
  for (int round = 0; round < 8; ++round) {
    const int node =
        static_cast<int>(cluster_.random().Below(static_cast<uint64_t>(plane().nodes())));
    plane().Crash(node);
    const bool may_read_third = round % 2 == 0;
    SetAcl("third", may_read_third);
    plane().Start(node);
    // A broker that is starting must not answer with a final denial, either.
    for (int i = 0; i < 30; ++i) {
      const int broker = kFirstBroker + i % 3;
      ASSERT_NE(Fetch(broker, "t"), v1::TOPIC_AUTHORIZATION_FAILED);
      ASSERT_NE(Fetch(broker, "secret"), v1::NONE);
    }
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return plane().WhyNotWhole().empty(); }));
    for (int broker = kFirstBroker; broker < plane().nodes(); ++broker) {
      EXPECT_EQ(Fetch(broker, "third"),
                may_read_third ? v1::UNKNOWN_TOPIC_OR_PARTITION : v1::TOPIC_AUTHORIZATION_FAILED);
    }
  }
}

TEST_P(UserAccess, AReaderCanNeitherManageLinksNorGetTheirLogins) {
  ExpectRefused(link_methods::kCheckLink);
  ExpectRefused(link_methods::kCreateLink);
  ExpectRefused(link_methods::kReconnectLink);
  ExpectRefused(link_methods::kPromoteLink);
  ExpectRefused(link_methods::kMoveLinkGroups);
  ExpectRefused(link_methods::kVerifyLink);
  ExpectRefused(link_methods::kAlterLink);
  ExpectRefused(link_methods::kRepairLink);
  ExpectRefused(link_methods::kDeleteLink);
  ExpectRefused(link_methods::kGetLinks);
  ExpectRefused(peer_methods::kGetLinkLogin);
}

TEST_P(UserAccess, AnIdleStreamEndsWithinASecondOfItsPermission) {
  CountingReader reader;
  const auto stream = OpenStream(reader);
  cluster_.RunFor(Duration::Seconds(2));
  ASSERT_FALSE(reader.closed);
  SetAcl("t", false);
  cluster_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(reader.closed, v1::TOPIC_AUTHORIZATION_FAILED);
}

TEST_P(UserAccess, AQuotaSlowsAStreamUntilItIsRemoved) {
  constexpr int kRate = 10'000;
  for (int i = 0; i < 400; ++i) SendAndWait(cluster_.LeaderOf("t", 0), std::string(1000, 'v'));
  v1::AlterQuotasRequest quota;
  quota.add_changes()->mutable_entity()->set_user("ada");
  quota.mutable_changes(0)->set_fetch_bytes_per_second(kRate);
  ASSERT_TRUE(Ask(kFirstBroker, security_methods::kAlterQuotas, quota).ok());
  cluster_.RunFor(Duration::Seconds(1));
  CountingReader reader;
  const auto stream = OpenStream(reader);
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_NEAR(static_cast<double>(reader.bytes), 20 * kRate, kRate);
  quota.mutable_changes(0)->set_fetch_bytes_per_second(0);
  ASSERT_TRUE(Ask(kFirstBroker, security_methods::kAlterQuotas, quota).ok());
  cluster_.RunFor(Duration::Seconds(10));
  EXPECT_GT(reader.bytes, 400'000u);
  EXPECT_FALSE(reader.closed);
}

TEST_P(UserAccess, AStartingBrokerNeverAppliesTheAclsOfAnEarlierTime) {
  for (int round = 0; round < 6; ++round) {
    plane().Crash(kFirstBroker);
    // The broker may get its first metadata from a controller that has missed the change.
    for (int other = 0; other < kFirstBroker; ++other)
      plane().wire().CutBothWays(ControlPlane::NameOf(round % 3), ControlPlane::NameOf(other));
    SetAcl("third", round % 2 == 0);
    plane().Start(kFirstBroker);
    const security::PolicyStore& policy = plane().BrokerAt(kFirstBroker).gate()->policy();
    ASSERT_TRUE(cluster_.RunUntil(
        kTimeout * 2, [&] { return policy.outdated().ok() || policy.Get().acls->size() > 0; }));
    EXPECT_EQ(policy.Get().acls->size(), round % 2 == 0 ? 2u : 1u);
    plane().wire().HealAll();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return plane().WhyNotWhole().empty(); }));
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, UserAccess, testing::Range(1, 4));

}  // namespace

}  // namespace conclave::cluster_sim
