#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_PARTITION_ROTATION_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_PARTITION_ROTATION_H_

#include <array>
#include <cstddef>
#include <functional>
#include <string>

#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Remembers with which partition the next unary fetch of a client begins, so that the partitions
// are served round-robin although each request names them in the same order. The memory is fixed:
// two clients may share an entry, which only changes the order in which their partitions are
// served. Not thread-safe.
class FetchPartitionRotation {
 public:
  // Returns a reference to the index of the partition that this client's fetch reads first.
  // `request` must name at least one partition. The index may exceed the number of partitions.
  size_t& FirstPartition(const std::string& client, const v1::FetchRequest& request) {
    const v1::FetchPartition& first = request.partitions(0);
    const std::hash<std::string> hash;
    const size_t key = hash(client) * 31 + hash(first.topic()) + hash(first.topic_id()) +
                       static_cast<size_t>(first.partition());
    return entries_[key % entries_.size()];
  }

 private:
  std::array<size_t, 4093> entries_ = {};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_PARTITION_ROTATION_H_
