#ifndef CONCLAVE_TOOLS_CONSOLE_API_RANGE_SCANNER_H_
#define CONCLAVE_TOOLS_CONSOLE_API_RANGE_SCANNER_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "common/base/buffer/buffer.h"
#include "common/base/clock/clock.h"
#include "conclave/console/console.pb.h"
#include "tools/inspect/record_filter.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools::console {

// Scans fetched batches for matching records. One object serves one step of a search, which is one
// request with several offset ranges; see ReadRecordsRequest.
//
// A broker can only read forward. A backward step therefore fetches a window at the end of the
// range. If the fetch does not reach that end, the step finds nothing and makes the window smaller.
//
// Only its decoder does I/O. The request must be valid, and all arguments must outlive it. Not
// thread-safe.
class RangeScanner {
 public:
  // The limit for the decompressed size of one batch. A search request also stops reading batches
  // once it has decompressed this many bytes in total.
  static constexpr size_t kMaxUnpackedBytesOfStep = size_t{64} << 20;

  // A search request stops decoding records this long after its first record, so that slow records
  // or a slow registry do not block the searches of other users.
  static constexpr Duration kDecodingTimeOfStep = Duration::Seconds(2);

  // `decoder` decodes records that have a schema id. It is nullptr without a schema registry.
  RangeScanner(const v1::console::ReadRecordsRequest& request, schemas::RecordDecoder* decoder,
               const Clock& clock);

  // The offset and the number of bytes to fetch for a range.
  int64_t FetchOffset(const v1::console::OffsetRange& range) const;
  int32_t FetchBytes() const;

  // Returns the records of `range` that match the search. `batches` and `next_offset` are the
  // broker's answer to a fetch at FetchOffset(). Malformed batches are handled safely.
  v1::console::RangeResult Scan(const v1::console::OffsetRange& range, const Buffer& batches,
                                int64_t next_offset);

 private:
  struct Pass;

  void ScanBatch(const Buffer& batch, Pass& pass);
  bool HasTimeForRecord();
  void AddRecord(const RecordView& record, Pass& pass);
  int64_t NextWindow(int64_t fetched_from, int64_t scanned, const Pass& pass) const;
  void FinishBackward(int64_t fetched_from, Pass& pass) const;

  const v1::console::ReadRecordsRequest& request_;
  schemas::RecordDecoder* const decoder_;
  const Clock& clock_;
  RecordFilter filter_;
  std::optional<MonotonicTime> decoding_deadline_;
  size_t unpacked_bytes_ = 0;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_RANGE_SCANNER_H_
