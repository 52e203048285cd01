#ifndef CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_LOG_H_
#define CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_LOG_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/data/redrive/handled_offsets.h"
#include "tools/cli/session/admin_session.h"
#include "tools/redrive/dead_letter.h"
#include "tools/redrive/range_reader.h"

namespace conclave::tools {

// Reads the dead letters of a topic that no redrive has handled, and stores what a redrive handles.
// Each method waits for the cluster. Not thread-safe.
class DeadLetterLog {
 public:
  // Gets the unhandled letters within `range`. Returns false to end the scan.
  using Visitor = std::function<absl::StatusOr<bool>(
      const client::TopicPartition&, RangeReader::Bounds range, const std::vector<DeadLetter>&)>;

  // `admin` must outlive this object. `timeout` limits each request.
  DeadLetterLog(std::string progress_group, AdminSession& admin, Duration timeout)
      : progress_group_(std::move(progress_group)),
        admin_(admin),
        reader_(admin.access(), timeout) {}

  // Call this first. The other methods see only the letters that exist now.
  absl::Status Open(const std::string& topic);
  // The result includes the letters of other groups that use the same topic.
  int64_t CountLeft() const;
  absl::Status Scan(const Visitor& visit);

  const HandledOffsets& handled(const client::TopicPartition& partition) const {
    return partitions_.at(partition).handled;
  }
  absl::Status Store(const client::TopicPartition& partition, const HandledOffsets& handled);

 private:
  struct Partition {
    RangeReader::Bounds log;
    HandledOffsets handled;
  };

  const std::string progress_group_;
  AdminSession& admin_;
  RangeReader reader_;
  std::map<client::TopicPartition, Partition> partitions_;
};

// Returns the name of the consumer group that stores the redrives of a share group.
inline std::string ProgressGroupOf(const std::string& group) { return group + ".redrive"; }

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_LOG_H_
