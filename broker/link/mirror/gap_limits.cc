#include "broker/link/mirror/gap_limits.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/link/mirror/committed_batches.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {
namespace {

constexpr int64_t kOffsetsOfSegment = INT32_MAX;
constexpr int64_t kSegmentsOfStep = 16;

}  // namespace

Future<absl::StatusOr<bool>> ApproachSourceStart(const SourceAndMirror& logs) {
  // The first batch of the source may begin up to one segment before its log start.
  const Offset end = logs.log.end + kSegmentsOfStep * kOffsetsOfSegment;
  if (end + kOffsetsOfSegment >= logs.bounds.start) co_return false;
  CO_RETURN_IF_ERROR(co_await logs.target.AwaitCommit(logs.log.end));
  logs.target.RequestStart(logs.log.end);
  if (logs.log.end - logs.log.local_start > kSegmentsOfStep * kOffsetsOfSegment) co_return true;
  CO_ASSIGN_OR_RETURN(auto batches, BatchesToAppend({{}, end}, logs.log.end, logs.bounds.start,
                                                    logs.target.record().rewind()));
  CO_RETURN_IF_ERROR(co_await logs.target.Append(std::move(batches)));
  co_return true;
}

absl::Status CheckGapSize(const MirrorLogState& log, Offset source_start, Offset end) {
  const int64_t segments = (end - std::max(log.local_start, source_start)) / kOffsetsOfSegment;
  if (segments < 2 * kSegmentsOfStep + static_cast<int64_t>(log.bytes >> 20))
    return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG,
                   "the source has gaps of more than 2^36 offsets before offset ", end.value(),
                   ", which a link cannot store. Copy this topic with MirrorMaker");
}

}  // namespace conclave::link
