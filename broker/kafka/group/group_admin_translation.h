#ifndef CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ADMIN_TRANSLATION_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ADMIN_TRANSLATION_H_

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/kafka/messages/consumer_group_describe.h"
#include "common/data/kafka/messages/delete_groups.h"
#include "common/data/kafka/messages/describe_groups.h"
#include "common/data/kafka/messages/list_groups.h"
#include "common/data/kafka/messages/share_group_describe.h"
#include "conclave/v1/group.pb.h"

namespace conclave::kafka {

// Translates Kafka's requests that list, describe and delete groups to native requests, and the
// results back. A group that never had a member appears as an empty classic group, as in Kafka.

// Translates DescribeGroups. Unlike in Kafka, it also describes `consumer` groups, so that older
// tools show them.
v1::DescribeGroupsRequest ToNative(const DescribeGroupsRequest& request, int16_t version);
DescribeGroupsResponse ToKafka(const DescribeGroupsRequest& request, int16_t version,
                               const absl::StatusOr<v1::DescribeGroupsResponse>& result);

v1::DescribeGroupsRequest ToNative(const ConsumerGroupDescribeRequest& request, int16_t version);
ConsumerGroupDescribeResponse ToKafka(const ConsumerGroupDescribeRequest& request, int16_t version,
                                      const absl::StatusOr<v1::DescribeGroupsResponse>& result);

v1::DescribeGroupsRequest ToNative(const ShareGroupDescribeRequest& request, int16_t version);
ShareGroupDescribeResponse ToKafka(const ShareGroupDescribeRequest& request, int16_t version,
                                   const absl::StatusOr<v1::DescribeGroupsResponse>& result);

v1::ListGroupsRequest ToNative(const ListGroupsRequest& request, int16_t version);
ListGroupsResponse ToKafka(const ListGroupsRequest& request, int16_t version,
                           const absl::StatusOr<v1::ListGroupsResponse>& result);

// Returns one request for each group.
std::vector<v1::DeleteGroupRequest> ToNative(const DeleteGroupsRequest& request, int16_t version);
DeleteGroupsResponse ToKafka(const DeleteGroupsRequest& request, int16_t version,
                             const std::vector<absl::StatusOr<v1::DeleteGroupResponse>>& results);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ADMIN_TRANSLATION_H_
