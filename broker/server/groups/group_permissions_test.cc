#include "broker/server/groups/group_permissions.h"

#include <gtest/gtest.h>

#include <memory>
#include <string_view>

#include "broker/group/classic/consumer_format.h"
#include "common/network/rpc/allow_all_guard.h"

namespace conclave::broker {
namespace {

class GuardWithSecretTopic : public AllowAllGuard {
 public:
  bool Allows(v1::AclOperation, v1::ResourceType, std::string_view name) override {
    return name != "secret";
  }
};

TEST(GroupPermissionsTest, TheCoordinatorShowsAClassicMemberOnlyTopicsThatItMayDescribe) {
  const PartitionId open{TopicId::FromRandom(1, 1), PartitionIndex(0)};
  const PartitionId secret{TopicId::FromRandom(2, 2), PartitionIndex(0)};
  group::TopicView topics;
  topics.Set("open", group::TopicInfo{open.topic, 1});
  topics.Set("secret", group::TopicInfo{secret.topic, 1});
  const MetadataImage image;
  v1::SyncGroupRequest request;
  const auto screened =
      GroupPermissions(image, std::make_shared<GuardWithSecretTopic>()).Screen(request);

  v1::SyncGroupResponse response;
  response.set_assignment(group::WriteAssignment({open, secret}, topics));
  screened->complete(response);
  EXPECT_EQ(response.assignment(), group::WriteAssignment({open, secret}, topics));
  response.set_is_from_coordinator(true);
  screened->complete(response);
  EXPECT_EQ(response.assignment(), group::WriteAssignment({open}, topics));
}

}  // namespace
}  // namespace conclave::broker
