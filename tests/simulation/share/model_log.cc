#include "tests/simulation/share/model_log.h"

#include "broker/share/progress.h"

namespace conclave::share {

void ModelLog::Append() {
  // Empty batches spread a few hundred records over many pages.
  if (random_.Chance(0.2)) {
    const Offset begin = offsets_.end;
    offsets_.end += kOffsetsPerPage - (begin.value() + 5) % kOffsetsPerPage;
    batches_[offsets_.end] = {.offsets = {begin, offsets_.end}, .is_deliverable = false};
  }
  const LogBatch batch{.offsets = {offsets_.end, offsets_.end + random_.Between(1, 10)},
                       .is_deliverable = random_.Chance(0.8)};
  for (Offset offset = batch.offsets.begin; batch.is_deliverable && offset < batch.offsets.end;
       ++offset)
    all_records_.insert(offset);
  offsets_.end = batch.offsets.end;
  batches_[offsets_.end] = batch;
}

void ModelLog::Compact() {
  const auto batch = batches_.upper_bound(offsets_.end - random_.Between(0, 2 * kOffsetsPerPage));
  if (batch != batches_.end()) batch->second.is_deliverable = false;
}

void ModelLog::DeleteOldest() {
  const auto record = all_records_.lower_bound(offsets_.begin + random_.Between(1, 20));
  if (record != all_records_.end()) offsets_.begin = *record;
}

std::vector<LogBatch> ModelLog::Read(Offset from) {
  std::vector<LogBatch> read;
  for (auto next = batches_.upper_bound(from); next != batches_.end(); ++next) {
    read.push_back(next->second);
    if (random_.Chance(0.4)) break;
  }
  return read;
}

std::vector<Offset> ModelLog::PresentRecords() const {
  std::vector<Offset> records;
  for (const auto& [end, batch] : batches_) {
    const OffsetRange present = batch.offsets.Intersect(offsets_);
    for (Offset offset = present.begin; batch.is_deliverable && offset < present.end; ++offset)
      records.push_back(offset);
  }
  return records;
}

}  // namespace conclave::share
