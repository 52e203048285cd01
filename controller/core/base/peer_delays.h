#ifndef CONCLAVE_CONTROLLER_CORE_BASE_PEER_DELAYS_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_PEER_DELAYS_H_
#include <map>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {

// Holds the latest values of one kind of delay for all directories.
// Not thread-safe.
class PeerDelays {
 public:
  // The work in one second that may explain a delay; see v1::DelayReport.
  struct Load {
    double client_bytes = 0;
    double synced_bytes = 0;
    double file_reads = 0;
  };
  struct Sample {
    BrokerId broker;
    Duration delay;
    Load load;
    MonotonicTime at;
  };

  void Add(DirectoryId directory, const Sample& sample);

  // Returns the delays of the other brokers in ascending order. Each broker counts with its slowest
  // directory, because all may have two kinds of disks. Each directory counts with the longest
  // delay of its last seconds, because brokers report a common stall at different times. Old
  // samples and those with much less load do not count.
  std::vector<Duration> PeersOf(const Sample& sample) const;

 private:
  std::map<DirectoryId, std::vector<Sample>> samples_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_PEER_DELAYS_H_
