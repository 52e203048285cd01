#ifndef CONCLAVE_BROKER_KAFKA_GROUP_MEMBERSHIP_TRANSLATION_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_MEMBERSHIP_TRANSLATION_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "common/data/kafka/messages/consumer_group_heartbeat.h"
#include "common/data/kafka/messages/heartbeat.h"
#include "common/data/kafka/messages/join_group.h"
#include "common/data/kafka/messages/leave_group.h"
#include "common/data/kafka/messages/sync_group.h"
#include "conclave/v1/group.pb.h"

namespace conclave::kafka {

// Translates the requests of group members to native requests, and the results back. `version` is
// the version of the Kafka request.

v1::JoinGroupRequest ToNative(const JoinGroupRequest& request, int16_t version);
JoinGroupResponse ToKafka(const JoinGroupRequest& request, int16_t version,
                          const absl::StatusOr<v1::JoinGroupResponse>& result);

v1::SyncGroupRequest ToNative(const SyncGroupRequest& request, int16_t version);
SyncGroupResponse ToKafka(const SyncGroupRequest& request, int16_t version,
                          const absl::StatusOr<v1::SyncGroupResponse>& result);

v1::ClassicHeartbeatRequest ToNative(const HeartbeatRequest& request, int16_t version);
HeartbeatResponse ToKafka(const HeartbeatRequest& request, int16_t version,
                          const absl::StatusOr<v1::ClassicHeartbeatResponse>& result);

v1::LeaveGroupRequest ToNative(const LeaveGroupRequest& request, int16_t version);
LeaveGroupResponse ToKafka(const LeaveGroupRequest& request, int16_t version,
                           const absl::StatusOr<v1::LeaveGroupResponse>& result);

// Translates a KIP-848 heartbeat. Returns INVALID_REQUEST if the version requires a member id and
// the request has none.
absl::StatusOr<v1::ConsumerHeartbeatRequest> ToNative(const ConsumerGroupHeartbeatRequest& request,
                                                      int16_t version);
ConsumerGroupHeartbeatResponse ToKafka(const ConsumerGroupHeartbeatRequest& request,
                                       int16_t version,
                                       const absl::StatusOr<v1::ConsumerHeartbeatResponse>& result);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_MEMBERSHIP_TRANSLATION_H_
