#ifndef CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_H_
#define CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_H_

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
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/share/dead_letter.h"
#include "tools/cli/share/range_reader.h"
#include "tools/cli/share/redrive_policy.h"

namespace conclave::tools {

// Sends the dead letters of a share group back to their partitions, at least once. Not thread-safe.
class Redrive {
 public:
  using Options = RedrivePolicy::Options;
  using Counts = RedrivePolicy::Counts;

  // All references must outlive this object. `timeout` limits each request.
  Redrive(const Options& options, AdminSession& admin, Duration timeout, const StopSignal& stop);

  // Processes the dead letters that exist when the call starts. Stops early after a signal or at
  // the first error. Call it once.
  absl::Status Run();
  const Counts& counts() const { return policy_.counts(); }

 private:
  using Ranges = std::map<client::TopicPartition, RangeReader::Bounds>;

  absl::StatusOr<Ranges> FindUnsentRanges();
  absl::Status HandleRange(const client::TopicPartition& partition, RangeReader::Bounds range);
  absl::Status Send(const std::vector<client::ProducerRecord>& records);
  absl::Status StoreProgress(const client::TopicPartition& partition, Offset next);

  const Options& options_;
  AdminSession& admin_;
  const StopSignal& stop_;
  RangeReader letters_;
  RangeReader originals_;
  DataSession writer_;
  RedrivePolicy policy_{options_};
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_H_
