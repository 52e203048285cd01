#ifndef CONCLAVE_BROKER_KAFKA_GROUP_OFFSET_TRANSLATION_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_OFFSET_TRANSLATION_H_

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/kafka/messages/offset_commit.h"
#include "common/data/kafka/messages/offset_delete.h"
#include "common/data/kafka/messages/offset_fetch.h"
#include "conclave/v1/group.pb.h"

namespace conclave::kafka {

// Translates Kafka's requests for committed offsets to native requests, and the results back. Each
// response has every partition of its request, in the same order.

v1::CommitOffsetsRequest ToNative(const OffsetCommitRequest& request, int16_t version);
OffsetCommitResponse ToKafka(const OffsetCommitRequest& request, int16_t version,
                             const absl::StatusOr<v1::CommitOffsetsResponse>& result);

// Returns one request for each group.
std::vector<v1::FetchOffsetsRequest> ToNative(const OffsetFetchRequest& request, int16_t version);
OffsetFetchResponse ToKafka(const OffsetFetchRequest& request, int16_t version,
                            const std::vector<absl::StatusOr<v1::FetchOffsetsResponse>>& results);

v1::DeleteOffsetsRequest ToNative(const OffsetDeleteRequest& request, int16_t version);
OffsetDeleteResponse ToKafka(const OffsetDeleteRequest& request, int16_t version,
                             const absl::StatusOr<v1::DeleteOffsetsResponse>& result);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_OFFSET_TRANSLATION_H_
