#include "tools/cli/consume/end_marks.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace conclave::tools {

void EndMarks::LookUp(const std::vector<client::TopicPartition>& partitions,
                      std::optional<int64_t> until_ms, const ListOffsets& list_offsets,
                      absl::AnyInvocable<void()> done) {
  state_->pending = partitions.size();
  state_->done = std::move(done);
  struct Answers {
    std::optional<Answer> latest;
    std::optional<Answer> search;
  };
  for (const client::TopicPartition& partition : partitions) {
    const auto answers = std::make_shared<Answers>();
    const auto store_in = [&](std::optional<Answer>* place) {
      return [state = state_, partition, until_ms, answers, place](Answer answer) {
        *place = std::move(answer);
        if (answers->latest && (answers->search || !until_ms))
          state->Add(partition, *answers->latest, answers->search);
      };
    };
    // The answer of a search does not show whether it has stopped at an open transaction.
    list_offsets({partition, v1::OFFSET_SPEC_LATEST, 0}, store_in(&answers->latest));
    if (until_ms)
      list_offsets({partition, v1::OFFSET_SPEC_TIMESTAMP, *until_ms}, store_in(&answers->search));
  }
}

void EndMarks::State::Add(const client::TopicPartition& partition, const Answer& latest,
                          const std::optional<Answer>& search) {
  const Answer& last = search ? *search : latest;
  if (latest.ok() && last.ok()) {
    // The offset is -1 if no record has the timestamp or a later one.
    const bool has_offset = last->offset >= Offset(0);
    const Offset end = has_offset ? last->offset : last->high_watermark;
    const bool is_held_back = latest->offset == end && end < latest->high_watermark;
    known[partition] = {latest->log_start, latest->high_watermark, end, is_held_back};
  } else {
    failed[partition] = latest.ok() ? last.status() : latest.status();
  }
  if (--pending == 0) done();
}

std::string EndMarks::OpenTransactionNote() const {
  for (const auto& [partition, mark] : known()) {
    if (!mark.ends_at_open_transaction) continue;
    return absl::StrCat(ToString(partition), " has more records from offset ", mark.end.value(),
                        ", but they wait for an open transaction; see 'conclave transaction list'");
  }
  return "";
}

}  // namespace conclave::tools
