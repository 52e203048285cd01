#include "broker/coordinator/record_batches.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace conclave::coordinator {

std::vector<std::vector<Record>> SplitIntoBatches(std::vector<Record> records, size_t max_bytes) {
  constexpr size_t kRecordOverheadBytes = 32;
  std::vector<std::vector<Record>> batches;
  size_t bytes = 0;
  for (size_t end = records.size(); end > 0; --end) {
    const Record& record = records[end - 1];
    const size_t size =
        kRecordOverheadBytes + record.key.size() + (record.value ? record.value->size() : 0);
    if (bytes > 0 && bytes + size > max_bytes) {
      batches.emplace_back(std::make_move_iterator(records.begin() + static_cast<ptrdiff_t>(end)),
                           std::make_move_iterator(records.end()));
      records.resize(end);
      bytes = 0;
    }
    bytes += size;
  }
  if (!records.empty()) batches.push_back(std::move(records));
  std::ranges::reverse(batches);
  return batches;
}

}  // namespace conclave::coordinator
