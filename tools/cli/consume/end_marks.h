#ifndef CONCLAVE_TOOLS_CLI_CONSUME_END_MARKS_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_END_MARKS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/offset_lookup.h"
#include "common/base/types/ids.h"

namespace conclave::tools {

// Looks up where the logs of partitions begin and end at the start of a command. `consume` needs
// this for options such as --exit-at-end and --tail, to check --offset, and to report partitions
// without a leader. The lookups run in the background, so that a partition without a leader does
// not delay the others.
//
// Everything runs on the executor of the consumer that does the lookups. This object may be
// destroyed before the lookups end.
class EndMarks {
 public:
  struct Mark {
    Offset log_start;
    // The offset after the last record that could be read.
    Offset high_watermark;
    // Where the command stops reading: the high watermark, or the offset of the first record that
    // is not older than `until_ms`.
    Offset end;
    // True if the command would read beyond `end` if no transaction were open.
    bool ends_at_open_transaction = false;
  };
  using Marks = std::map<client::TopicPartition, Mark>;
  using Failures = std::map<client::TopicPartition, absl::Status>;
  // A function that starts one lookup. The lookup must have its own time limit.
  using ListOffsets = std::function<void(client::OffsetQuery, client::OffsetLookup::Done)>;

  // Starts to look up the start and end offsets of `partitions`. Calls `done` after the last
  // answer. `until_ms` is in milliseconds since 1970; nullopt for no limit.
  void LookUp(const std::vector<client::TopicPartition>& partitions,
              std::optional<int64_t> until_ms, const ListOffsets& list_offsets,
              absl::AnyInvocable<void()> done);

  // Returns true while some lookups are still running.
  bool pending() const { return state_->pending > 0; }
  const Marks& known() const { return state_->known; }
  // Partitions whose leader did not answer in time, with the last error.
  const Failures& failed() const { return state_->failed; }
  // Returns a note about the first partition whose records wait for an open transaction; empty if
  // there is none. Without the note, such a partition would look empty.
  std::string OpenTransactionNote() const;

 private:
  using Answer = absl::StatusOr<client::OffsetAnswer>;
  struct State {
    size_t pending = 0;
    Marks known;
    Failures failed;
    absl::AnyInvocable<void()> done;

    // Stores where the command stops in a partition. `search` is the answer for `until_ms`, if
    // there is such a limit.
    void Add(const client::TopicPartition& partition, const Answer& latest,
             const std::optional<Answer>& search);
  };

  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_END_MARKS_H_
