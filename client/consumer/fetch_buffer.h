#ifndef CONCLAVE_CLIENT_CONSUMER_FETCH_BUFFER_H_
#define CONCLAVE_CLIENT_CONSUMER_FETCH_BUFFER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_view.h"

namespace conclave::client {

// Holds the records of one partition that were fetched but not returned by Poll() yet, and the
// consumer's position. The offsets of returned records always increase, even if a broker sends
// batches twice. Take() reports offsets that no batch covers. Not thread-safe.
class FetchBuffer {
 public:
  // The offsets [first, second), for which the broker has sent no batch.
  using Hole = std::pair<Offset, Offset>;

  // The offsets [from, to) of records that cannot be read.
  struct Unreadable {
    Offset from;
    Offset to;
    absl::Status why;
  };

  // The result of Take().
  struct Taken {
    std::vector<RecordView> records;
    // These readers own the memory to which `records` point.
    std::vector<std::shared_ptr<const BatchReader>> keep;
    std::vector<Hole> holes;
    // Set if the record at the position cannot be read, because its batch is malformed. Set only if
    // `records` is empty, so that everything before it is returned first.
    std::optional<Unreadable> unreadable;
  };

  // Drops all records and sets the position.
  void Reset(Offset position);

  // The offset of the next record that Take() returns.
  Offset position() const { return position_; }
  // The offset at which the next fetch continues.
  Offset fetch_offset() const { return fetch_offset_; }
  size_t bytes() const { return bytes_; }
  // Returns true if the buffer has no batches. A batch in the buffer may contain no record at or
  // after the position.
  bool empty() const { return batches_.empty(); }

  // Adds complete batches. Batches that end below the fetch offset are dropped. The log has no
  // records between the last batch and `next_offset`, which must not be above the high watermark.
  // Returns CORRUPT_MESSAGE if a batch is damaged; then nothing was added.
  absl::Status Append(const Buffer& batches, Offset next_offset);

  // Moves up to `max` records to `taken` and advances the position. The position never moves past a
  // record that cannot be read; call Reset() to skip it.
  void Take(size_t max, Taken& taken);

 private:
  void Advance(Offset to, Taken& taken);

  Offset position_;
  Offset fetch_offset_;
  struct Fetched {
    Buffer bytes;
    BatchHeader header;
  };
  std::deque<Fetched> batches_;
  size_t bytes_ = 0;
  // Reads the first batch; null until Take() has opened that batch.
  std::shared_ptr<BatchReader> reader_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_FETCH_BUFFER_H_
