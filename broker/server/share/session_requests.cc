#include "broker/server/share/session_requests.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/group/names.h"
#include "broker/share/types.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {
namespace {

absl::StatusOr<share::OffsetRange> ParseOffsets(const v1::AcquiredRecords& records,
                                                Offset previous_end) {
  if (records.first_offset() < previous_end.value() ||
      records.last_offset() < records.first_offset() || records.last_offset() == INT64_MAX) {
    return MakeError(v1::INVALID_REQUEST, "the range of offsets from ", records.first_offset(),
                     " to ", records.last_offset(),
                     " is not valid; ranges must ascend, and must not overlap");
  }
  return share::OffsetRange{Offset(records.first_offset()), Offset(records.last_offset() + 1)};
}

absl::StatusOr<share::Acknowledgement::Type> ParseType(v1::AcknowledgeType type, bool allows_gaps) {
  using enum share::Acknowledgement::Type;
  // A client that forgets to set the type must not finish its records.
  if (type == v1::ACKNOWLEDGE_TYPE_GAP && allows_gaps) return kGap;
  if (type == v1::ACKNOWLEDGE_TYPE_ACCEPT) return kAccept;
  if (type == v1::ACKNOWLEDGE_TYPE_RELEASE) return kRelease;
  if (type == v1::ACKNOWLEDGE_TYPE_REJECT) return kReject;
  if (type == v1::ACKNOWLEDGE_TYPE_RENEW) return kRenew;
  if (type == v1::ACKNOWLEDGE_TYPE_RETURN) return kReturn;
  if (type == v1::ACKNOWLEDGE_TYPE_RUN_ALONE) return kRunAlone;
  return MakeError(v1::INVALID_REQUEST, "the acknowledgement has the type ", type,
                   ", which is not valid");
}

}  // namespace

absl::Status CheckSessionRequest(const v1::ShareSessionRequest& request, bool is_first,
                                 bool is_credit_ending) {
  constexpr int kMaxItems = 30'000;
  if (request.has_open() != is_first)
    return MakeError(
        v1::INVALID_REQUEST,
        "the first message of a share session must have `open`, and no other message may have it");
  if (request.credit() < 0 || (request.has_poll() && request.credit() == 0) ||
      (request.ends_credit() && request.credit() > 0))
    return MakeError(
        v1::INVALID_REQUEST,
        "`credit` must not be negative. A poll needs credit, and `ends_credit` forbids it");
  if (request.added_size() + request.removed_size() + request.acknowledgements_size() > kMaxItems)
    return MakeError(v1::INVALID_REQUEST, "a message of a share session can have at most ",
                     kMaxItems, " partitions and acknowledgements");
  if (request.credit() > 0 && is_credit_ending)
    return MakeError(v1::INVALID_REQUEST,
                     "the member must wait for `credit_has_ended` before it grants credit again");
  if (!is_first) return absl::OkStatus();
  RETURN_IF_ERROR(group::CheckGroupId(request.open().group()));
  if (request.open().member_id().empty())
    return MakeError(v1::INVALID_REQUEST, "a share session needs a member id");
  return group::CheckNames("a member id", {request.open().member_id()});
}

absl::StatusOr<std::vector<share::Delivery>> ParseHeld(const v1::ShareSessionPartition& partition) {
  std::vector<share::Delivery> held;
  for (const v1::AcquiredRecords& records : partition.held()) {
    ASSIGN_OR_RETURN(const auto offsets,
                     ParseOffsets(records, held.empty() ? Offset() : held.back().offsets.end));
    held.push_back({offsets, records.delivery_count()});
  }
  return held;
}

absl::StatusOr<std::vector<share::Acknowledgement>> ParseAcknowledgements(
    const v1::ShareAcknowledgements& request, bool allows_gaps) {
  std::vector<share::Acknowledgement> all;
  for (const v1::ShareAcknowledgements::Range& range : request.ranges()) {
    share::Acknowledgement each;
    ASSIGN_OR_RETURN(each.offsets, ParseOffsets(range.records(),
                                                all.empty() ? Offset() : all.back().offsets.end));
    ASSIGN_OR_RETURN(each.type, ParseType(range.type(), allows_gaps));
    if (range.records().delivery_count() != 0)
      each.delivery_count = range.records().delivery_count();
    if (range.has_delay_ms())
      each.delay = Duration::Milliseconds(std::clamp<int64_t>(range.delay_ms(), 0, INT32_MAX));
    each.error = range.error().substr(0, share::kMaxErrorBytes);
    all.push_back(std::move(each));
  }
  return all;
}

}  // namespace conclave::broker
