#ifndef CONCLAVE_BROKER_KAFKA_GROUP_SHARE_TRANSLATION_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_SHARE_TRANSLATION_H_

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/kafka/messages/alter_share_group_offsets.h"
#include "common/data/kafka/messages/delete_share_group_offsets.h"
#include "common/data/kafka/messages/describe_share_group_offsets.h"
#include "common/data/kafka/messages/share_group_heartbeat.h"
#include "conclave/v1/share.pb.h"

namespace conclave::kafka {

// Translates Kafka's requests about the members and the offsets of share groups to native requests,
// and the results back.

// Translates a share group heartbeat. Returns INVALID_REQUEST if the request breaks a rule that
// only Kafka's protocol has.
absl::StatusOr<v1::ShareHeartbeatRequest> ToNative(const ShareGroupHeartbeatRequest& request,
                                                   int16_t version);
ShareGroupHeartbeatResponse ToKafka(const ShareGroupHeartbeatRequest& request, int16_t version,
                                    const absl::StatusOr<v1::ShareHeartbeatResponse>& result);

// Returns one request for each group. A group that is named several times is answered only once,
// because each answer can be large.
std::vector<v1::DescribeShareOffsetsRequest> ToNative(
    const DescribeShareGroupOffsetsRequest& request, int16_t version);
DescribeShareGroupOffsetsResponse ToKafka(
    const DescribeShareGroupOffsetsRequest& request, int16_t version,
    const std::vector<absl::StatusOr<v1::DescribeShareOffsetsResponse>>& results);

v1::ResetShareOffsetsRequest ToNative(const AlterShareGroupOffsetsRequest& request,
                                      int16_t version);
AlterShareGroupOffsetsResponse ToKafka(const AlterShareGroupOffsetsRequest& request,
                                       int16_t version,
                                       const absl::StatusOr<v1::ResetShareOffsetsResponse>& result);

v1::DeleteShareOffsetsRequest ToNative(const DeleteShareGroupOffsetsRequest& request,
                                       int16_t version);
DeleteShareGroupOffsetsResponse ToKafka(
    const DeleteShareGroupOffsetsRequest& request, int16_t version,
    const absl::StatusOr<v1::DeleteShareOffsetsResponse>& result);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_SHARE_TRANSLATION_H_
