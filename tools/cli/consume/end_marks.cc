#include "tools/cli/consume/end_marks.h"

#include <utility>

namespace conclave::tools {

void EndMarks::LookUp(const std::vector<client::TopicPartition>& partitions,
                      std::optional<int64_t> until_ms, const ListOffsets& list_offsets,
                      absl::AnyInvocable<void()> done) {
  state_->pending = partitions.size();
  state_->done = std::move(done);
  const v1::OffsetSpec spec = until_ms ? v1::OFFSET_SPEC_TIMESTAMP : v1::OFFSET_SPEC_LATEST;
  for (const client::TopicPartition& partition : partitions) {
    list_offsets({partition, spec, until_ms.value_or(0)},
                 [state = state_, partition](absl::StatusOr<client::OffsetAnswer> answer) {
                   --state->pending;
                   if (answer.ok()) {
                     // The offset is -1 if no record has the timestamp or a later one.
                     const Offset end =
                         answer->offset < Offset(0) ? answer->high_watermark : answer->offset;
                     state->known[partition] = {answer->log_start, answer->high_watermark, end};
                   } else {
                     state->failed[partition] = answer.status();
                   }
                   if (state->pending == 0) state->done();
                 });
  }
}

}  // namespace conclave::tools
