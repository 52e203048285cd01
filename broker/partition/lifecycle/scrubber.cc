#include "broker/partition/lifecycle/scrubber.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/log/checkpoints/scrub_progress.h"
#include "broker/log/log_reader.h"
#include "broker/partition/reads/file_read.h"
#include "broker/partition/replica/replica.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {
namespace {

constexpr size_t kScrubReadBytes = size_t{1} << 20;
// A read counts as at least this size, because it needs a seek.
constexpr size_t kLeastScrubBytes = size_t{16} << 10;
// A broker that has just started needs its disk to catch up.
constexpr Duration kScrubStartDelay = Duration::Seconds(300);
constexpr Duration kScrubStoreInterval = Duration::Seconds(60);

}  // namespace

template <class Work>
Future<std::invoke_result_t<Work>> Scrubber::RunBlocking(Work work) {
  const auto result = std::make_shared<std::invoke_result_t<Work>>();
  const Future<bool>::Promise done;
  const auto ticket = parts_.reads.Run(
      {"scrubber"}, [result, work] { *result = work(); }, [done] { done.Set(true); });
  co_await done.future();
  co_return *result;
}

std::string Scrubber::Path() const {
  return JoinPath(parts_.directory, absl::StrCat("scrub-progress.", parts_.shard));
}

std::optional<Duration> Scrubber::Age() const {
  if (!progress_) return std::nullopt;
  const int64_t now_ms = clock_.WallNow().unix_millis();
  return Duration::Milliseconds(now_ms - std::min(now_ms, progress_->checked_at.unix_millis()));
}

void Scrubber::Tick() {
  if (!running_ || running_->is_ready()) running_.emplace(progress_ ? Step() : Load());
}

Future<bool> Scrubber::Load() {
  const auto read = [fs = &parts_.fs, path = Path(), shards = parts_.shards] {
    return log::ReadScrubProgress(*fs, path, shards);
  };
  const auto stored = co_await RunBlocking(read);
  LOG_IF(WARNING, !stored.ok() && !absl::IsNotFound(stored.status()))
      << "the check of all segments starts again: " << Describe(stored.status());
  progress_ = stored.value_or(log::ScrubProgress{clock_.WallNow(), clock_.WallNow()});
  co_return true;
}

Future<bool> Scrubber::Store() {
  const auto write = [fs = &parts_.fs, path = Path(), shards = parts_.shards,
                      progress = *progress_] {
    return log::WriteScrubProgress(*fs, path, shards, progress);
  };
  const absl::Status written = co_await RunBlocking(write);
  LOG_IF(WARNING, !written.ok())
      << "after a restart, the check of all segments will repeat some of its work: "
      << Describe(written);
  stored_at_ = clock_.Now();
  co_return true;
}

int64_t Scrubber::BytesPerSecond() const {
  double bytes = 0;
  parts_.partitions.ForEachReplica(
      [&](const Replica& replica) { bytes += static_cast<double>(replica.log().size_bytes()); });
  return static_cast<int64_t>(
      std::min(std::max(2 * bytes / options_.interval.seconds(), double{kScrubReadBytes}),
               static_cast<double>(options_.max_bytes_per_second)));
}

Future<bool> Scrubber::Step() {
  if (clock_.Now() - started_at_ < std::min(kScrubStartDelay, options_.interval)) co_return false;
  // A pass from the future shows that the clock was wrong.
  if (!progress_->begun_at && *Age() < options_.interval &&
      progress_->checked_at <= clock_.WallNow())
    co_return false;
  if (!progress_->begun_at) progress_->begun_at = clock_.WallNow();
  credit_ = std::min<int64_t>(credit_, 0) + BytesPerSecond();
  while (credit_ > 0) {
    const std::optional<size_t> bytes = co_await CheckNextBatches();
    if (!bytes) {
      progress_ = log::ScrubProgress{*progress_->begun_at};
      co_return co_await Store();
    }
    credit_ -= static_cast<int64_t>(std::max(*bytes, kLeastScrubBytes));
    // While the reads of clients wait for the disk, the pass reads only once a second.
    if (parts_.reads.waiting() > 0) break;
  }
  if (clock_.Now() - stored_at_ >= std::min(kScrubStoreInterval, options_.interval))
    co_await Store();
  co_return true;
}

Future<std::optional<size_t>> Scrubber::CheckNextBatches() {
  const PartitionId id{progress_->topic, progress_->partition};
  const Replica* replica = parts_.partitions.FindReplica(id);
  if (replica != nullptr) {
    end_ = std::min(end_.value_or(replica->high_watermark()), replica->high_watermark());
    progress_->offset = std::max(progress_->offset, replica->reader().local_start());
  }
  // The repair of a damaged replica replaces all its segments.
  if (replica == nullptr || replica->damage() || progress_->offset >= *end_) {
    end_.reset();
    const Replica* next = parts_.partitions.NextReplica(id);
    if (next == nullptr) co_return std::nullopt;
    progress_ = log::ScrubProgress{progress_->checked_at, progress_->begun_at, next->id().topic,
                                   next->id().index};
    co_return 0;
  }
  if (replica->is_truncating()) co_return kScrubReadBytes;
  auto reader = replica->reader().BeginRead(progress_->offset, kScrubReadBytes, *end_);
  if (!reader.ok()) co_return NoteError(replica->name(), reader.status());
  const Future<bool>::Promise done;
  FileRead<log::LogRead> read(
      parts_.reads, {"scrubber"}, *replica, *std::move(reader),
      [fs = &parts_.fs](log::LogReader& files) {
        return files.CheckFilesAndRead(*fs, kScrubReadBytes);
      },
      [done] { done.Set(true); });
  co_await done.future();
  replica = parts_.partitions.FindReplica(id);
  const auto result = replica == nullptr ? std::nullopt : read.Take(*replica);
  if (!result || replica->damage()) co_return kScrubReadBytes;
  if (!result->ok()) co_return NoteError(replica->name(), result->status());
  errors_ = 0;
  progress_->offset = (*result)->batches.empty() ? *end_ : (*result)->next_offset;
  co_return (*result)->batches.size();
}

size_t Scrubber::NoteError(const std::string& name, const absl::Status& error) {
  constexpr int kMaxErrors = 60;
  if (++errors_ % kMaxErrors != 0) return kScrubReadBytes;
  LOG(WARNING) << name
               << ": the broker cannot check its segments, and goes on with the next partition: "
               << Describe(error);
  end_ = Offset(0);
  progress_->begun_at = progress_->checked_at;
  return kScrubReadBytes;
}

}  // namespace conclave::broker
