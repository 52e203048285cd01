#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_COLLECTOR_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_COLLECTOR_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_cursor.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Collects the records for the responses to one fetch request. It looks at each partition once, and
// after that only at partitions that have changed. If responses are full, it serves the partitions
// in round-robin order. It works in bounded steps, and never waits for the disk
// (docs/decisions/0045-reads.md).
//
// Not thread-safe; use it on the shard's executor.
class FetchCollector : private FetchCursor::Owner {
 public:
  // `client` is the name of the connection. The first response begins with the partition at index
  // `first` of the request. `on_work` is called when the owner should call Step(); it may destroy
  // this object. `context` must outlive this object.
  FetchCollector(const FetchContext& context, v1::FetchRequest request, std::string client,
                 size_t first, std::function<void()> on_work);
  ~FetchCollector() override;

  // Reads a limited amount of records for the next response. If work is left, `on_work` is called
  // in a later task.
  void Step();
  // Calls `on_work` in a later task if there is work.
  void ScheduleStep();
  // Prefetches records for the next response. Call this instead of Step() while the client has not
  // yet received the last response. It continues only a fetch that reads old records, and only if
  // there is enough memory.
  void ReadAhead();
  // Makes the following reads check every partition again, and not only those that have changed.
  void CheckAllAgain();
  // Ignores later changes of the partitions until Resume(), so that the collector soon becomes
  // idle.
  void IgnoreNewRecords() { ignores_new_records_ = true; }

  size_t max_bytes() const { return max_bytes_; }
  // Limits the size of a response, in bytes. Disk reads in progress reserve no space, so new
  // records do not wait for them. If the response is full when a read ends, its records go into the
  // next response.
  void set_wanted_bytes(size_t bytes) { wanted_bytes_ = bytes; }
  const FetchContext& context() const { return context_; }
  // The size of the records in the next response.
  size_t bytes() const { return bytes_; }
  // Returns true if the next response has records or errors.
  bool HasResult() const { return !with_result_.empty(); }
  // Returns true if the next response can take no more records of at least one partition.
  bool has_full_partition() const { return has_full_partition_; }
  // Returns true if the next response can take no more records.
  bool IsFull() const;
  // Returns true if the collector has looked at all partitions that have changed, or if it is full.
  bool HasSeenChanges() const { return changed_.empty() || IsFull(); }
  // Returns true if no read from the files is running, and the response is full or no partition is
  // left to read.
  bool IsIdle() const;
  // Returns the index of the first partition that did not fit into the response; nullopt if there
  // is none.
  std::optional<size_t> FirstLeftOut() const;

  // Moves the collected records to `response`. With `all`, it gets every partition in the order of
  // the request, and otherwise only those with records or an error. Returns the first error after
  // which a partition cannot be read any further; the response contains it, too.
  absl::Status Take(bool all, fetch_methods::FetchResponse& response);

  // --- For a session, whose client sets the partitions and their offsets between the responses

  // Moves the collected records to `response`, and resets all partitions to their requested
  // offsets. Only the first batch may exceed a size limit of the request (KIP-74). Without `all`,
  // the response also gets the partitions whose high watermark or log start offset has changed.
  // `all` is not allowed after Remove().
  void TakeAndRewind(bool all, fetch_methods::FetchResponse& response);
  // Starts to collect the next response.
  void Resume(int32_t max_bytes);
  // Adds a partition, and returns its index for Seek() and Remove(). Call Add(), Seek() and
  // Remove() only before the first Step() for a response.
  size_t Add(v1::FetchPartition asked);
  void Seek(size_t index, v1::FetchPartition asked);
  void Remove(size_t index);

 private:
  struct Flags {
    bool is_changed = false;
    bool was_changed_during_read = false;
    bool needs_files = false;
    bool is_postponed = false;
    bool has_result = false;
    bool is_ignored = false;
    bool is_checked = false;
    // The high watermark and the log start offset that were last sent to the client of a fetch
    // session.
    std::pair<int64_t, int64_t> reported = {-1, -1};
  };

  void OnChanged(FetchCursor& cursor) override;
  void OnFileRead() override { CallOwner(); }
  void CallOwner();

  void MarkChanged(size_t index);
  // Runs `change` on a cursor, and updates the collector's byte counts and lists of partitions.
  template <class Change>
  void Update(FetchCursor& cursor, Change change);
  void FinishFileReads();
  // Cancels all reads from files. Their partitions come first in the next response.
  void CancelFileReads();
  void ResumePostponed();
  void StartFileReads();
  void ReadChangedPartitions();
  void ReleaseUnusedShare();
  void Rewind(size_t index);
  // Discards the collected records of partitions that would exceed a size limit of the request.
  void DiscardExcess();
  // Returns the indexes of the partitions to include in the response, and clears `with_result_`.
  std::vector<size_t> TakeIndexes(bool all);
  void FinishResponse();
  // How many more bytes the next response can take, and how many of them may come from files. Reads
  // in progress count as done.
  size_t Room() const;
  size_t RoomForFiles() const;

  const FetchContext& context_;
  const FetchMode mode_;
  const ReadClient client_;
  size_t max_bytes_;
  size_t wanted_bytes_ = SIZE_MAX;
  const std::function<void()> on_work_;
  // `cursors_` and `flags_` have the order of the request. The cursor of a removed partition is
  // nullptr. Its index is in `unused_`, and may still be in the other lists.
  std::vector<std::unique_ptr<FetchCursor>> cursors_;
  std::vector<Flags> flags_;
  std::vector<size_t> unused_;

  // The indexes of the partitions that may have new records.
  std::deque<size_t> changed_;
  // The indexes of the partitions whose next records are not in memory.
  std::deque<size_t> need_files_;
  // `late_` has the partitions whose download from the bucket is still running after its timeout.
  // `postponed_` has those that may start a download only when one of these has ended.
  std::set<size_t> late_;
  std::vector<size_t> postponed_;
  // The indexes of the partitions with a read in progress.
  std::vector<size_t> reading_;
  // The indexes of the partitions with records or an error for the next response.
  std::vector<size_t> with_result_;
  // The indexes of the partitions that have changed since IgnoreNewRecords().
  std::vector<size_t> ignored_;
  // The indexes of the partitions that were checked since the last TakeAndRewind().
  std::vector<size_t> checked_;

  size_t bytes_ = 0;
  size_t unpacked_bytes_ = 0;
  size_t bytes_from_files_ = 0;
  size_t bytes_being_read_ = 0;
  bool has_error_ = false;
  bool has_full_partition_ = false;
  // After this time, the next response waits for no further read from the bucket.
  MonotonicTime patient_until_ = MonotonicTime::Never();
  bool ignores_new_records_ = false;
  // This fetch's share of the memory for disk reads. It is set while the fetch reads from files.
  std::optional<ReadMemoryLimiter::Share> share_;
  std::optional<TimerId> step_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_COLLECTOR_H_
