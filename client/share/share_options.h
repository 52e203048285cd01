#ifndef CONCLAVE_CLIENT_SHARE_SHARE_OPTIONS_H_
#define CONCLAVE_CLIENT_SHARE_SHARE_OPTIONS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::client {

// The options of a member of a share group. Retries, locks and dead letters are settings of the
// group; see docs/queues.md.
struct ShareOptions {
  // Addresses of one or more brokers, as host:port. The member finds the other brokers itself.
  std::vector<std::string> bootstrap = {};
  std::string group = {};
  // The topics to read. The member waits for topics that do not exist, and logs a warning.
  std::vector<std::string> topics = {};
  // The number of jobs that the application works on at the same time; 1 to 10,000.
  size_t concurrency = 1;
  // The number of further jobs that the member asks for in advance; at most 10,000. This saves a
  // round trip for each job. If the process crashes, each prefetched job must run alone afterwards.
  size_t prefetch = 0;
  // The member gives back jobs that it could not start within this time, so that other members can
  // do them.
  Duration max_wait = Duration::Milliseconds(200);
  // Whether the group starts at the earliest record, or gets only new records. Applies only if the
  // group has no stored progress in a partition, and share.auto.offset.reset is not set.
  bool starts_at_earliest = true;
  // The time limit for joining the group at the start, for each acknowledgement, and for closing.
  Duration timeout = Duration::Seconds(30);
};

// Returns INVALID_CONFIG for the first option that cannot work.
absl::Status CheckOptions(const ShareOptions& options);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_SHARE_OPTIONS_H_
