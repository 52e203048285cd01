#ifndef CONCLAVE_BROKER_SERVER_SHARE_SESSION_REQUESTS_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SESSION_REQUESTS_H_

#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/share/acknowledgement.h"
#include "broker/share/record_acquisition.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// A session with this many unsent bytes reads no more requests.
inline constexpr size_t kMaxUnsentShareBytes = size_t{4} << 20;

// Returns the partition that an item of a request names. A malformed topic id becomes the empty id,
// which matches no topic.
template <class Item>
PartitionId PartitionOfItem(const Item& item) {
  return {TopicId::FromBytes(item.topic_id()).value_or(TopicId()),
          PartitionIndex(item.partition())};
}

// Validates a request. An error from this function ends the whole session.
absl::Status CheckSessionRequest(const v1::ShareSessionRequest& request, bool is_first,
                                 bool is_credit_ending);

// These functions convert parts of a message for share::SharePartition. They return INVALID_REQUEST
// for malformed input.
absl::StatusOr<std::vector<share::Delivery>> ParseHeld(const v1::ShareSessionPartition& partition);
absl::StatusOr<std::vector<share::Acknowledgement>> ParseAcknowledgements(
    const v1::ShareAcknowledgements& request, bool allows_gaps);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SESSION_REQUESTS_H_
