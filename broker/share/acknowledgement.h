#ifndef CONCLAVE_BROKER_SHARE_ACKNOWLEDGEMENT_H_
#define CONCLAVE_BROKER_SHARE_ACKNOWLEDGEMENT_H_

#include <cstdint>
#include <optional>
#include <string>

#include "broker/share/types.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

// What a member reports for records that it holds (KIP-932, KIP-1222).
struct Acknowledgement {
  enum class Type {
    kGap,       // The batch has no records at these offsets.
    kAccept,    // The member has processed the records.
    kRelease,   // The delivery has failed, and another one may succeed.
    kReject,    // No delivery can succeed.
    kRenew,     // The member needs more time, so the lock starts again.
    kReturn,    // The application has not seen the records, so the delivery does not count.
    kRunAlone,  // The member will run this suspect, and no other record at the same time.
  };

  OffsetRange offsets;
  Type type = Type::kAccept;
  // If set, the acknowledgement is valid only while the records have this delivery count.
  std::optional<int32_t> delivery_count = std::nullopt;
  // For kRelease, this replaces the retry delay of the group.
  // For kReturn, the session gets no suspects for this time.
  std::optional<Duration> delay = std::nullopt;
  // The reason for a release or a reject.
  std::string error = {};
};

// The answer to all acknowledgements of one request.
struct AcknowledgementResult {
  enum class Outcome {
    // The acknowledgements are durable. A lock renewal, however, is lost when the leader changes.
    kConfirmed,
    // The leader refuses the request, because its ranges of offsets are empty or do not ascend.
    kInvalidRequest,
    // The leader refuses the request, because the session does not hold one of the records.
    kNotHeld,
    // The coordinator has not answered in time. The records may be delivered again.
    kTimedOut,
    // The share partition was closed. The records may be delivered again.
    kClosed,
  };

  RequestId request;
  Outcome outcome;

  friend bool operator==(const AcknowledgementResult&, const AcknowledgementResult&) = default;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_ACKNOWLEDGEMENT_H_
