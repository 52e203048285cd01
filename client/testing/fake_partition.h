#ifndef CONCLAVE_CLIENT_TESTING_FAKE_PARTITION_H_
#define CONCLAVE_CLIENT_TESTING_FAKE_PARTITION_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client_testing {

// A simple log of one partition with idempotence (KIP-98). It does not use the broker's code, so
// that the tests of the client do not depend on it.
class FakePartition {
 public:
  struct Batch {
    BatchHeader header;
    Buffer bytes;
  };

  BrokerId leader;
  LeaderEpoch leader_epoch;
  // The ids of the brokers that have a replica, and of those that are in sync.
  std::vector<int> replicas;
  std::vector<int> isr;
  ProduceLimits limits = DefaultLimits();

  // Appends a batch. Sets `error`, `base_offset` and `duplicate` of the result.
  void Append(const Buffer& batch, v1::ProducePartitionResult& result);
  // Stores a batch whose records may be malformed, as brokers of earlier releases did. Its header
  // and its CRC are right.
  void AppendUnchecked(const Buffer& batch);

  Offset log_start() const { return log_start_; }
  Offset end() const { return end_; }
  // The end of the log, unless HoldHighWatermark() has set another value.
  Offset high_watermark() const { return held_ ? high_watermark_ : end_; }
  void HoldHighWatermark(Offset at);
  void ReleaseHighWatermark() { held_ = false; }

  // Returns complete batches below the high watermark, starting with the one that contains `from`:
  // at least one if there is one, and otherwise at most `max_bytes`. `next` is set to the offset
  // after them.
  std::string Read(Offset from, size_t max_bytes, Offset& next) const;

  // Returns the offset and the timestamp of the first record with this timestamp or a later one; -1
  // and -1 if there is none.
  std::pair<Offset, int64_t> Find(int64_t timestamp_ms) const;

  // Returns the greatest leader epoch in the log that is not greater than `asked`, or -1, and the
  // offset at which it ends.
  std::pair<LeaderEpoch, Offset> EndOfEpoch(LeaderEpoch asked) const;

  // Deletes records below the offset, like retention.
  void DeleteBefore(Offset offset);
  // Truncates the log, like an unclean election.
  void TruncateTo(Offset offset);
  void ForgetProducers() { producers_.clear(); }

  const std::vector<Batch>& batches() const { return batches_; }
  // Returns the values of all records in order.
  std::vector<std::string> Values() const;

 private:
  struct Remembered {
    int32_t first = 0;
    int32_t last = 0;
    Offset offset;
  };
  struct Producer {
    ProducerEpoch epoch;
    std::deque<Remembered> last_five;
  };

  static ProduceLimits DefaultLimits();
  void Store(const Buffer& batch, const BatchHeader& header);

  // Checks the sequence numbers. Returns NONE if the batch must be appended or is a duplicate; for
  // a duplicate it sets `base_offset`.
  v1::ErrorCode Classify(const BatchHeader& header, v1::ProducePartitionResult& result) const;

  std::vector<Batch> batches_;
  std::map<ProducerId, Producer> producers_;
  Offset log_start_;
  Offset end_;
  bool held_ = false;
  Offset high_watermark_;
};

}  // namespace conclave::client_testing

#endif  // CONCLAVE_CLIENT_TESTING_FAKE_PARTITION_H_
