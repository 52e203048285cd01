#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/segments/batch_scanner.h"
#include "broker/log/segments/index_file.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment_view.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

inline constexpr size_t kIndexEntryBytes = 8;
inline constexpr size_t kTimeIndexEntryBytes = 12;
// Index entries store positions as 31-bit numbers.
inline constexpr int64_t kMaxSegmentBytes = INT32_MAX;

// Returns the path of a segment's file, such as "dir/00000000000000000042.log" for offset 42 and
// ".log".
std::string SegmentPath(const std::string& directory, Offset base, const char* suffix);
// Returns the base offset in the name of a segment's .log file; nullopt if the name has another
// form.
std::optional<Offset> ParseSegmentName(const std::string& name);

// One segment of a log: a file with consecutive batches, and its two index files, in Kafka's
// layout. Index entries are only hints: they are checked against the batches, and the indexes are
// rebuilt if one is wrong. Use a segment from one thread at a time; its files may be synced or
// read on other threads meanwhile.
class Segment {
 public:
  // Creates an empty segment. Its name is durable only after the directory has been synced.
  // `name_suffix` is added to the names of its files; the log ignores such a segment.
  static absl::StatusOr<std::unique_ptr<Segment>> Create(FileSystem& fs,
                                                         const std::string& directory, Offset base,
                                                         int64_t index_interval_bytes,
                                                         const char* name_suffix = "");

  // Opens a segment that was synced completely. Finds its end with the help of the last index
  // entries. If the bytes after them are not valid batches, sound() returns false, and only
  // Recover() may be called.
  static absl::StatusOr<std::unique_ptr<Segment>> Open(FileSystem& fs, const std::string& directory,
                                                       Offset base, int64_t index_interval_bytes);
  // Opens a segment that may be damaged. Only Recover() may be called.
  static absl::StatusOr<std::unique_ptr<Segment>> OpenToRecover(FileSystem& fs,
                                                                const std::string& directory,
                                                                Offset base,
                                                                int64_t index_interval_bytes);

  // Returns another object for the same open files. Only one of the two may change the files.
  std::unique_ptr<Segment> Clone() const { return std::unique_ptr<Segment>(new Segment(*this)); }

  // Describes the bytes that Recover() is about to remove.
  struct Tail {
    // The position of the first removed byte, and the reason for the removal.
    uint64_t from = 0;
    std::string why;
    // True if these bytes are the beginning of a batch whose rest is missing.
    bool unfinished = false;
    // True if the disk cannot read these bytes.
    bool unreadable = false;
  };
  // Checks every batch and rebuilds the indexes. Keeps the longest prefix of valid batches, and
  // removes everything after it. A batch is valid if its CRC is correct, its offset follows the
  // previous batch, and its leader epoch does not decrease (`epoch_before` is the epoch before the
  // first batch). Returns the number of removed bytes.
  //
  // If the valid prefix ends below `recovery_point`, nothing is removed. The result is then a
  // DamageError for the offsets up to `end_missing`. Valid batches after the recovery point are
  // written again (File::Rewrite), and are durable after the next sync. `progress` is called with
  // the number of bytes read so far. `before_cut` is called before anything is removed; if it
  // returns an error, nothing is removed, and Recover() returns that error.
  absl::StatusOr<uint64_t> Recover(Offset recovery_point, Offset end_missing,
                                   LeaderEpoch epoch_before,
                                   const std::function<void(uint64_t bytes)>& progress,
                                   const std::function<absl::Status(const Tail&)>& before_cut);

  Offset base_offset() const { return base_offset_; }
  // The offset after the last batch, or base_offset() if the segment is empty.
  Offset next_offset() const { return next_offset_; }
  uint64_t size_bytes() const { return log_->size(); }
  bool empty() const { return log_->size() == 0; }
  // The greatest timestamp of all records; nullopt if there are none.
  std::optional<int64_t> max_timestamp_ms() const { return max_timestamp_; }
  // The greatest timestamp of the first batch; nullopt if there is none.
  std::optional<int64_t> first_timestamp_ms() const { return first_timestamp_; }
  LeaderEpoch last_epoch() const { return last_epoch_; }
  // The time of the last write; see File::LastWritten().
  absl::StatusOr<WallTime> LastWritten() const { return log_->LastWritten(); }
  const std::string& path() const { return log_->path(); }
  bool sound() const { return unsound_.empty(); }
  const std::string& unsound_reason() const { return unsound_; }

  // Returns true if the batch fits: neither its position nor its relative offset exceeds the limits
  // of the index.
  bool HasRoomFor(const BatchHeader& header, size_t bytes) const;

  // Appends one or more batches with a single write. `bytes` contains the batches, and `headers`
  // their headers. Their offsets must follow the last batch.
  absl::Status Append(const Buffer& bytes, std::span<const BatchHeader> headers);

  // Releases disk space that was reserved for future batches.
  void ReleaseReserved();
  bool has_reserved_space() const { return reserved_end_ > 0; }
  // Returns the file if it has reserved space, which the caller must release; otherwise nullptr.
  std::shared_ptr<File> TakeReservedSpace() {
    return std::exchange(reserved_end_, 0) > 0 ? log_ : nullptr;
  }

  // Returns a view of the current batches. `from` is a hint for the offset at which the read will
  // begin.
  SegmentView View(Offset from) const;
  // Returns true if `view` was made by this segment.
  bool Made(const SegmentView& view) const { return &view.file() == log_.get(); }
  // Remembers where the read of the view has ended. Returns true if the indexes need a repair,
  // because the view has found a wrong entry. The segment must not have been truncated since it
  // made the view.
  bool FinishRead(const SegmentView& view);
  // Rebuilds the indexes of a segment that is in use.
  absl::Status RepairIndexes();

  // Removes the batch that contains `offset`, and all later batches.
  absl::Status TruncateTo(Offset offset);

  // Calls `visit` with the header of each batch that ends after `from`.
  absl::Status VisitHeaders(Offset from, const std::function<void(const BatchHeader&)>& visit);

  // Adds the last entries to the indexes and writes them. Called when the segment is closed, and at
  // a clean stop.
  absl::Status FlushIndexes();

  // Calls `visit` with the header of the batch that contains `offset`, if there is one.
  absl::Status VisitBatchOf(Offset offset, const std::function<void(const BatchHeader&)>& visit);

  // Returns the files that a sync must cover. Index files need a sync only when the segment is
  // closed.
  std::vector<std::shared_ptr<File>> Files(bool with_indexes) const;

  // Deletes the files of the segment, the log file first. The object must not be used afterwards.
  absl::Status Remove(FileSystem& fs);

 private:
  Segment(std::string directory, Offset base, int64_t index_interval_bytes)
      : directory_(std::move(directory)),
        base_offset_(base),
        index_interval_bytes_(index_interval_bytes),
        next_offset_(base) {}
  Segment(const Segment&) = default;

  std::string PathOf(const char* suffix) const {
    return SegmentPath(directory_, base_offset_, suffix) + name_suffix_;
  }
  absl::Status OpenFiles(FileSystem& fs, FileSystem::OpenMode log_mode);
  // Finds the end of the segment with the help of the indexes. Returns false if they are wrong, or
  // if the file contains anything that is not a valid batch.
  absl::StatusOr<bool> FindEnd();
  // Reads the batch headers from the last index entry to the end of the file. Returns false if the
  // index entry is wrong, if an entry is missing, or if the file contains anything that is not a
  // valid batch.
  absl::StatusOr<bool> WalkTail();
  absl::Status LoadMaxTimestamp();
  absl::StatusOr<bool> IsLastTimeEntryValid();
  absl::Status RebuildIndexes();
  absl::Status ClearIndexes();
  // Reserves disk space if fewer than `bytes` bytes of reserved space are left. Small segments
  // reserve none.
  void Reserve(size_t bytes);
  // Adds a batch at the end of the segment to the indexes, and updates the segment's end offset,
  // epoch and timestamps.
  void AddBatch(uint64_t position, const BatchHeader& header);
  void UpdateSummary(const BatchHeader& header);
  void AppendTimeEntry();

  // Returns the first batch that ends after `offset`; nullopt if there is none.
  absl::StatusOr<std::optional<ScannedBatch>> Find(Offset offset);
  // Removes the index entries of all batches from `position` on, which begin at offset `end`. Then
  // reads the end of the segment again. Returns false if the indexes must be rebuilt.
  absl::StatusOr<bool> TruncateIndexes(uint64_t position, Offset end);

  const std::string directory_;
  const Offset base_offset_;
  const int64_t index_interval_bytes_;
  std::string name_suffix_;
  std::shared_ptr<File> log_;
  std::optional<IndexFile> index_;
  std::optional<IndexFile> time_index_;
  // The number of calls of RepairIndexes().
  uint64_t index_repairs_ = 0;

  // The position up to which disk space has been reserved; 0 if none has been reserved.
  uint64_t reserved_end_ = 0;
  Offset next_offset_;
  LeaderEpoch last_epoch_{-1};
  std::optional<int64_t> first_timestamp_;
  std::optional<int64_t> max_timestamp_;
  // The last offset of the first batch that contains the greatest timestamp.
  Offset max_timestamp_offset_;
  std::optional<int64_t> last_time_entry_;
  int64_t bytes_since_entry_ = 0;
  std::string unsound_;
  // The batches at which the latest reads have ended, the oldest first. A read that continues there
  // needs no index lookup.
  std::vector<ScannedBatch> known_batches_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_H_
