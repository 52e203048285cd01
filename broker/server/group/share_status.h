#ifndef CONCLAVE_BROKER_SERVER_GROUP_SHARE_STATUS_H_
#define CONCLAVE_BROKER_SERVER_GROUP_SHARE_STATUS_H_

#include <cstdint>
#include <string>

#include "conclave/v1/share.pb.h"

namespace conclave::broker {

// The state of one share group in one partition.
struct ShareStatus {
  std::string group;
  v1::SharePartitionDescription partition;
  // The counts of deleted and discarded records that the coordinator had stored before it asked the
  // leader.
  int64_t stored_deleted = 0;
  int64_t stored_discarded = 0;
  bool has_members = false;
  // The number of locks that the leader should list.
  int max_locks = 0;
  // True if a link copies the topic.
  bool is_copy = false;

  int64_t Unfinished() const {
    return partition.waiting() + partition.locked() + partition.delayed() + partition.archiving();
  }
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_SHARE_STATUS_H_
