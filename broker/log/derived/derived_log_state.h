#ifndef CONCLAVE_BROKER_LOG_DERIVED_DERIVED_LOG_STATE_H_
#define CONCLAVE_BROKER_LOG_DERIVED_DERIVED_LOG_STATE_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/derived/epoch_cache.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/derived/transaction_index.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

inline constexpr char kLeaderEpochsFile[] = "leader-epochs";
inline constexpr char kProducersFile[] = "producers";

// The state that is derived from the batches of a log: leader epochs, producers and transactions.
// It is stored in two files, and each file contains the offset up to which it is complete. Batches
// after that offset are read from the log again. If a file is missing or damaged, the whole log is
// read. Not thread-safe.
class DerivedLogState {
 public:
  DerivedLogState(FileSystem& fs, std::string directory)
      : fs_(fs), directory_(std::move(directory)) {}

  // Reads the files `leader-epochs` and `producers` for a log that contains [log_start, log_end).
  // If a file contains state beyond log_end, this removes that state from the file before it
  // returns, because the log may get other batches there.
  absl::Status Load(Offset log_start, Offset log_end);

  // Returns the offset up to which Load() found the state in the files; at least log_start. Add the
  // batches after it with AddBatch(), and then call FinishLoad().
  Offset incomplete_from() const;
  // Completes the loading after the last AddBatch(). `log_start` may be greater than the one passed
  // to Load(), because segments may begin with deleted records.
  void FinishLoad(Offset log_start);
  // Adds the next batch of the log. Does nothing if the state already contains the batch.
  void AddBatch(const BatchHeader& header);

  // Call this before the log is truncated to `end`. Removes everything beyond `end` from the files.
  // Returns true if the producers must be rebuilt from the start of the log after the truncation.
  absl::StatusOr<bool> TruncateTo(Offset end);
  // Removes leader epochs that the log no longer needs, because it now starts at `start`.
  void TrimTo(Offset start);
  // Resets the state and its files for an empty log that starts at `start`. `producers` is the
  // state of producers whose batches are no longer in the log.
  absl::Status Reset(Offset start, const ProducerState::Producers& producers,
                     std::optional<LeaderEpoch> epoch_before = std::nullopt);
  // Resets the state in memory like Reset(), but leaves the files unchanged.
  void Forget(Offset start, const ProducerState::Producers& producers);
  // Starts to rebuild the producers. Call AddBatch() for every batch from the log start on, and
  // then EndReplay().
  void BeginReplay(Offset log_start);
  void EndReplay() { producers_.EndReplay(); }

  // Writes the files that are not up to date. All batches that were added must be durable.
  absl::Status StoreAll();
  // Takes over from `copy` how far the state is stored on disk. Call it after copy.StoreAll(), even
  // if that has failed. Since the copy was made, only AddBatch(), TrimTo() and the removal of
  // producers may have changed this object.
  void CopyWasStored(const DerivedLogState& copy);
  // These methods write the outdated files in two steps that do not sync, so that many logs can
  // share their syncs. BeginStore() writes temporary files and adds them to `files`. After
  // File::WriteBack() for each and FileSystem::SyncAll(), FinishStore() gives them their final
  // names, which another SyncAll() makes durable. Nothing else may be called in between.
  absl::Status BeginStore(std::vector<std::shared_ptr<File>>& files);
  absl::Status FinishStore();
  // Returns the offset up to which the files `leader-epochs` and `producers` are complete.
  Offset stored_through() const;

  const EpochCache& epochs() const { return epochs_; }
  const ProducerState& producers() const { return producers_; }
  const TransactionIndex& transactions() const { return transactions_; }
  // Removes the expired producers that have no open transaction, and returns their number.
  size_t ExpireProducers(const ProducerState::Expiry& expiry);
  // These methods free old entries of the TransactionIndex: aborted transactions, and markers below
  // `offset`.
  void ForgetAborted(Offset offset) { transactions_.ForgetAborted(offset); }
  void MarkCommitted(Offset offset) { transactions_.MarkCommitted(offset); }

 private:
  absl::Status LoadEpochs();
  absl::Status LoadProducers();
  absl::Status StoreEpochs(Offset through);
  absl::Status StoreProducers(Offset through);
  // Removes the producer state from the offset `end` on. Returns true if the producers and the
  // transactions must be rebuilt.
  bool TruncateProducers(Offset end);
  bool AreEpochsStored() const { return !epochs_changed_ && epochs_through_ >= epochs_noted_; }
  bool AreProducersStored() const {
    return producers_through_ == producers_noted_ && expired_when_stored_ == expired_;
  }

  FileSystem& fs_;
  const std::string directory_;
  EpochCache epochs_;
  ProducerState producers_;
  // The transactions are loaded, stored and rebuilt together with `producers_`. Both are in the
  // file `producers`.
  TransactionIndex transactions_;
  // The offsets up to which the files `leader-epochs` and `producers` are complete.
  Offset epochs_through_;
  Offset producers_through_;
  // Upper bounds for the offsets that the files `leader-epochs` and `producers` cover. They include
  // failed writes, because a failed write may still have replaced its file.
  Offset epochs_limit_;
  Offset producers_limit_;
  // The offsets up to which the state in memory is complete.
  Offset epochs_noted_;
  Offset producers_noted_;
  bool epochs_changed_ = false;
  // The number of producers that have expired, now and at the last write of their file.
  size_t expired_ = 0;
  size_t expired_when_stored_ = 0;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_DERIVED_LOG_STATE_H_
