#ifndef CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_BATCH_H_
#define CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_BATCH_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/share/share_partition.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/produce.pb.h"
#include "conclave/v1/records.pb.h"

namespace conclave::broker {

// Builds the request that writes dead letters of one partition (KIP-1191).
class DeadLetterBatch {
 public:
  struct Origin {
    std::string group;
    std::string topic;
    PartitionIndex partition;
    // True if `topic` takes dead letters itself. Otherwise the headers of its records prove no
    // circle.
    bool has_dead_letters = false;
  };

  // `target` is the topic for dead letters, and `max_bytes` is its setting max.message.bytes. A
  // larger letter is compressed with `codec`, which must be the topic's codec if it has one.
  DeadLetterBatch(Origin origin, std::string target, int64_t max_bytes, WallTime now,
                  Compression codec = Compression::kZstd)
      : origin_(std::move(origin)),
        target_(std::move(target)),
        max_bytes_(max_bytes),
        now_(now),
        codec_(codec) {}

  // Adds the dead letter for one offset of `letters`. If `original` is an error, the dead letter
  // contains the error message instead of the record's contents. Returns false if the batch is
  // full, and an error if this topic can never take the dead letter.
  absl::StatusOr<bool> Add(const share::SharePartition::DeadLetters& letters, Offset offset,
                           absl::StatusOr<const v1::Record*> original);

  const std::vector<Offset>& offsets() const { return offsets_; }
  v1::ProduceRequest TakeRequest(const PartitionId& target);

 private:
  // Makes `letter` the only record of a compressed batch.
  absl::Status Compress(v1::Record letter);

  const Origin origin_;
  const std::string target_;
  const int64_t max_bytes_;
  const WallTime now_;
  const Compression codec_;
  int64_t bytes_ = kBatchHeaderBytes;
  std::vector<Offset> offsets_;
  v1::ProducePartition batch_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_DEAD_LETTER_BATCH_H_
