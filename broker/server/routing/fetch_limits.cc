#include "broker/server/routing/fetch_limits.h"

#include <algorithm>
#include <utility>

#include "broker/server/services/request_limits.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {

int32_t MaxBytesOfPart(int32_t max_bytes, size_t parts) {
  const size_t share = FetchLimit(max_bytes, kDefaultFetchBytes) / std::max<size_t>(parts, 1);
  return static_cast<int32_t>(std::max<size_t>(share, 1));
}

int32_t MaxBytesOfStreamPart(int32_t max_bytes, size_t parts) {
  return std::max(MaxBytesOfPart(max_bytes, parts),
                  std::min(MaxBytesOfPart(max_bytes, 1), kDefaultPartitionBytes));
}

bool HasRecords(const fetch_methods::FetchResponse& response) {
  return !std::ranges::all_of(response.payloads, &Buffer::empty) ||
         std::ranges::any_of(response.message.partitions(),
                             [](const auto& result) { return !result.records().empty(); });
}

void DropExcess(fetch_methods::FetchResponse& response, int32_t max_bytes, size_t& turn,
                const std::function<int64_t(int)>& asked_offset,
                const std::function<int32_t(int)>& asked_bytes) {
  const size_t limit = FetchLimit(max_bytes, kDefaultFetchBytes);
  const size_t count = response.payloads.size();
  const size_t first = turn;
  size_t kept = 0;
  bool has_dropped = false;
  for (size_t step = 0; step < count; ++step) {
    const size_t index = (first + step) % count;
    v1::FetchPartitionResult& result =
        *response.message.mutable_partitions(static_cast<int>(index));
    size_t bytes = response.payloads[index].size();
    // A client may get the same empty batch in every response. It must not displace a large batch.
    if (bytes == kBatchHeaderBytes) continue;
    for (const v1::Record& record : result.records()) bytes += record.ByteSizeLong();
    if (bytes == 0) continue;
    const size_t own_limit =
        asked_bytes ? FetchLimit(asked_bytes(static_cast<int>(index)), kDefaultPartitionBytes)
                    : limit;
    if (kept == 0 || (kept + bytes <= limit && bytes <= own_limit) || result.has_error()) {
      kept += bytes;
      continue;
    }
    response.payloads[index] = Buffer();
    result.clear_records();
    result.clear_aborted_transactions();
    result.set_next_offset(asked_offset(static_cast<int>(index)));
    if (!std::exchange(has_dropped, true)) turn = index;
  }
}

}  // namespace conclave::broker
