#ifndef CONCLAVE_TOOLS_CLI_QUEUE_REDRIVE_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_REDRIVE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/queue/dead_letter.h"
#include "tools/cli/queue/range_reader.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/data_session.h"

namespace conclave::tools {

// Sends the dead letters of a share group back to their partitions, at least once. Not thread-safe.
class Redrive {
 public:
  struct Options {
    std::string group;
    // The topic with the dead letters.
    std::string topic;
    // The topics to which letters may go. The operator must name them, because each worker can make
    // its group read any topic that it may read. If there are none, only a dry run is possible.
    std::vector<std::string> destinations;
    // The consumer group whose committed offsets say how far earlier runs have got.
    std::string progress_group;
    bool dry_run = false;
    bool trusts_copies = false;
    bool skips_invalid = false;
  };

  struct Counts {
    // The keys are the names of the original topics.
    std::map<std::string, int64_t> sent;
    int64_t invalid = 0;
    int64_t duplicates = 0;
  };

  // All references must outlive this object. `timeout` limits each request.
  Redrive(const Options& options, AdminSession& admin, Duration timeout, const StopSignal& stop);

  // Ends at the letters that existed at its start, after a signal, or at the first error. Call it
  // once.
  absl::Status Run();
  const Counts& counts() const { return counts_; }

 private:
  using Ranges = std::map<client::TopicPartition, RangeReader::Bounds>;
  using Originals = std::map<DeadLetter::Origin, std::optional<v1::Record>>;

  absl::StatusOr<Ranges> FindUnsentRanges();
  absl::Status HandleRange(const client::TopicPartition& partition, RangeReader::Bounds range);
  absl::StatusOr<Originals> ReadOriginals(const std::vector<DeadLetter>& letters);
  absl::StatusOr<client::ProducerRecord> RecordOf(const DeadLetter& letter,
                                                  const Originals& originals) const;
  bool IsDuplicate(const DeadLetter& letter, const client::ProducerRecord& record);
  absl::Status Send(const std::vector<client::ProducerRecord>& records);
  absl::Status StoreProgress(const client::TopicPartition& partition, Offset next);

  const Options& options_;
  AdminSession& admin_;
  const StopSignal& stop_;
  RangeReader letters_;
  RangeReader originals_;
  DataSession writer_;
  // The partitions of the named topics that the share group reads. No letter goes anywhere else.
  std::set<client::TopicPartition> destinations_;
  // The origins of recent letters, each with a hash of the value.
  std::set<std::pair<DeadLetter::Origin, size_t>> recent_;
  Counts counts_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_REDRIVE_H_
