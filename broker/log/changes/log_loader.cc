#include "broker/log/changes/log_loader.h"

#include <glog/logging.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/log/checkpoints/known_damage.h"
#include "broker/log/checkpoints/sealed_json.h"
#include "broker/log/derived/producer_json.h"
#include "broker/log/segments/interrupted_write.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment_swap.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr int kAnnouncementVersion = 1;
constexpr size_t kCopyBytes = size_t{1} << 20;

absl::Status Announce(FileSystem& fs, const std::string& path, Offset offset) {
  return WriteSealedJson(fs, path, kAnnouncementVersion, {{"offset", offset.value()}});
}

// Returns nullopt if the file does not exist.
absl::StatusOr<std::optional<Offset>> Announced(FileSystem& fs, const std::string& path) {
  const auto json = ReadSealedJson(fs, path, kAnnouncementVersion);
  if (absl::IsNotFound(json.status())) return std::nullopt;
  if (!json.ok()) return json.status();
  const auto offset = json->find("offset");
  if (offset == json->end() || !offset->is_number_integer()) {
    return BadSealedJson(path, "offset is missing");
  }
  const auto value = offset->get<int64_t>();
  // The log adds relative offsets to this one.
  if (value < 0 || value > INT64_MAX / 2) return BadSealedJson(path, "offset is out of range");
  return Offset(value);
}

absl::StatusOr<ProducerState::Producers> ProducersOfReset(FileSystem& fs, const std::string& path) {
  ASSIGN_OR_RETURN(const auto json, ReadSealedJson(fs, path, kAnnouncementVersion));
  const auto producers = json.find("producers");
  if (producers == json.end()) return ProducerState::Producers();
  try {
    return ProducersFromJson(*producers);
  } catch (const nlohmann::json::exception& e) {
    return BadSealedJson(path, e.what());
  }
}

absl::StatusOr<std::set<Offset>> SegmentBases(FileSystem& fs, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto entries, fs.List(directory));
  std::set<Offset> bases;
  for (const DirectoryEntry& entry : entries) {
    const auto base = ParseSegmentName(entry.name);
    if (base && !entry.is_directory) bases.insert(*base);
  }
  return bases;
}

absl::Status RemoveSegmentFiles(FileSystem& fs, const std::string& directory, Offset base) {
  for (const char* suffix : {".log", ".index", ".timeindex"}) {
    const absl::Status status = fs.RemoveFile(SegmentPath(directory, base, suffix));
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return absl::OkStatus();
}

class Loader {
 public:
  Loader(FileSystem& fs, const std::string& directory, const LoadOptions& options)
      : fs_(fs), directory_(directory), options_(options) {}

  absl::StatusOr<LoadedLog> Load();

 private:
  absl::Status Unreadable(const char* file, const absl::Status& status) const;
  absl::StatusOr<std::optional<Offset>> ReadAnnouncement(const char* file);
  absl::Status ReadAnnouncements();
  // Reads the file `compaction`, and finishes or undoes a compaction that a crash has interrupted.
  absl::Status RecoverCompaction();
  // Corrects the state of compaction if its file is damaged, or if the log has lost records.
  absl::Status RepairCompactionState();
  // Sets the log start to the stored one. Checks that the first segment does not begin after it.
  absl::Status CheckStart();
  absl::Status BeginAt(Offset start);
  absl::Status OpenAll();
  // Opens the segment at `base`. `next` is the base offset of the next segment.
  absl::Status OpenOne(Offset base, std::optional<Offset> next);
  absl::Status Recover(Segment& segment, std::optional<Offset> next, Offset known_durable,
                       Offset end_missing);
  // Returns true if the segment before `next` may contain records after the recovery point, and the
  // log was not closed.
  bool NeedsScan(std::optional<Offset> next) const {
    return !options_.clean_stop && (!next || *next > recovery_point_);
  }
  bool gives_up() const { return !options_.quarantine_directory.empty(); }
  // Decides whether invalid or missing records at offset `at` are damage. Returns false if a power
  // loss can be the cause, or if the loss of records is accepted. Stores the offset of new damage,
  // because after the next power loss it would look harmless.
  absl::StatusOr<bool> IsDamage(Offset at);
  absl::Status BeforeCut(const Segment& segment, const Segment::Tail& tail,
                         std::optional<Offset> next, Offset end_missing);
  absl::Status DropFrom(std::set<Offset>::const_iterator first);
  // The previous segment ends at `end`, but the segment `first` begins before that offset. Returns
  // a DamageError. If there is a quarantine directory, moves segments there until nothing overlaps,
  // and returns OK.
  absl::Status ResolveOverlap(std::set<Offset>::const_iterator first, Offset end);
  // The segments before `last` overlap with the previous segment, which ends at `end`. Returns true
  // if the log is complete without them.
  absl::StatusOr<bool> IsSurplus(std::set<Offset>::const_iterator last, Offset end);
  absl::Status GiveUp(Offset base);
  absl::Status GiveUpTail(const Segment& segment, uint64_t from);
  absl::Status LoadDerived();
  void Report(uint64_t bytes);

  FileSystem& fs_;
  const std::string& directory_;
  const LoadOptions& options_;
  Offset recovery_point_;
  std::set<Offset> bases_;
  LoadedLog log_;
  uint64_t bytes_total_ = 0;
  uint64_t bytes_before_ = 0;
  bool is_compaction_file_damaged_ = false;
};

// Returns the error for a small file that cannot be read. The log cannot be opened without this
// file, because it decides which records are valid.
absl::Status Loader::Unreadable(const char* file, const absl::Status& status) const {
  if (ErrorCodeOf(status) != v1::STORAGE_ERROR) return status;
  return DamageError({JoinPath(directory_, file), 0, Offset(0),
                      std::max(recovery_point_, Offset(1)), std::string(status.message())});
}

absl::StatusOr<std::optional<Offset>> Loader::ReadAnnouncement(const char* file) {
  auto announced = Announced(fs_, JoinPath(directory_, file));
  if (announced.ok()) return announced;
  if (gives_up() && ErrorCodeOf(announced.status()) == v1::STORAGE_ERROR) {
    LOG(WARNING) << "ignores a damaged file: " << Describe(announced.status());
    return std::nullopt;
  }
  return Unreadable(file, announced.status());
}

absl::Status Loader::ReadAnnouncements() {
  recovery_point_ = options_.recovery_point;
  ASSIGN_OR_RETURN(const auto reset, ReadAnnouncement(kLogResetFile));
  if (reset) {
    recovery_point_ = *reset;
    const auto producers = ProducersOfReset(fs_, JoinPath(directory_, kLogResetFile));
    if (!producers.ok()) return Unreadable(kLogResetFile, producers.status());
    const auto done =
        ApplyReset(fs_, directory_, *reset, options_.index_interval_bytes, *producers);
    if (!done.ok()) return done.status();
  }
  ASSIGN_OR_RETURN(const auto truncated, ReadAnnouncement(kTruncatedToFile));
  if (truncated) recovery_point_ = std::min(recovery_point_, *truncated);
  return absl::OkStatus();
}

absl::Status Loader::RecoverCompaction() {
  auto state = ReadCompactionState(fs_, directory_);
  if (absl::IsNotFound(state.status())) return absl::OkStatus();
  if (state.ok()) {
    log_.compaction = *std::move(state);
  } else if (ErrorCodeOf(state.status()) == v1::STORAGE_ERROR) {
    LOG(WARNING) << "the state of compaction is rebuilt from the log: " << Describe(state.status());
    is_compaction_file_damaged_ = true;
  } else {
    return state.status();
  }
  // Only synced records are compacted, so invalid bytes among them are damage.
  if (!gives_up()) recovery_point_ = std::max(recovery_point_, log_.compaction.end);
  RETURN_IF_ERROR(FinishSwaps(fs_, directory_));
  return DiscardSwaps(fs_, directory_);
}

absl::Status Loader::RepairCompactionState() {
  CompactionState& state = log_.compaction;
  if (state.end > log_.segments.back()->next_offset()) {
    state.end = state.clean_end = Offset();
    state.tombstones.clear();
    return StoreCompactionState(fs_, directory_, state);
  }
  if (!is_compaction_file_damaged_) return absl::OkStatus();
  // Every record that is missing from a batch may have been a tombstone.
  const auto add = [&state](const BatchHeader& header) {
    if (header.count > header.last_offset_delta) return;
    state.tombstones_removed_below = header.next_offset();
  };
  for (const auto& segment : log_.segments) {
    RETURN_IF_ERROR(segment->VisitHeaders(segment->base_offset(), add));
  }
  return absl::OkStatus();
}

void Loader::Report(uint64_t bytes) {
  if (options_.progress) {
    options_.progress({directory_, bytes_before_ + bytes, bytes_total_});
  }
}

absl::StatusOr<bool> Loader::IsDamage(Offset at) {
  if (gives_up()) return false;
  auto known = ReadKnownDamage(fs_, directory_);
  if (!known.ok()) return Unreadable(kKnownDamageFile, known.status());
  if (std::find(known->begin(), known->end(), at) != known->end()) return true;
  if (!options_.no_torn_writes) return false;
  known->push_back(at);
  if (absl::Status stored = StoreKnownDamage(fs_, directory_, *known); !stored.ok()) {
    LOG(ERROR) << directory_ << ": cannot store the damage at offset " << at << ": "
               << Describe(stored);
  }
  return true;
}

absl::Status Loader::BeforeCut(const Segment& segment, const Segment::Tail& tail,
                               std::optional<Offset> next, Offset end_missing) {
  if (gives_up()) return GiveUpTail(segment, tail.from);
  const Offset end = segment.next_offset();
  if (!next && options_.can_restore &&
      options_.can_restore(end, segment.size_bytes() - tail.from)) {
    return absl::OkStatus();
  }
  // If the next segment begins here, no records are missing.
  if (next && *next <= end) return absl::OkStatus();
  if (!next && tail.unfinished) {
    ASSIGN_OR_RETURN(const auto file, fs_.Open(segment.path(), FileSystem::OpenMode::kReadOnly));
    ASSIGN_OR_RETURN(const auto interrupted, IsInterruptedWrite(*file, tail.from));
    // The previous process may have ended during this write.
    if (interrupted) return absl::OkStatus();
  }
  // A power loss leaves bytes that can be read, so unreadable ones are always damage.
  ASSIGN_OR_RETURN(const auto damage, tail.unreadable ? true : IsDamage(end));
  if (!damage) return absl::OkStatus();
  return DamageError({segment.path(), tail.from, end, std::max(end_missing, end + 1), tail.why});
}

absl::Status Loader::Recover(Segment& segment, std::optional<Offset> next, Offset known_durable,
                             Offset end_missing) {
  const LeaderEpoch epoch =
      log_.segments.empty() ? LeaderEpoch(-1) : log_.segments.back()->last_epoch();
  const uint64_t size = segment.size_bytes();
  const auto cut = segment.Recover(
      known_durable, end_missing, epoch, [this](uint64_t bytes) { Report(bytes); },
      [&](const Segment::Tail& tail) { return BeforeCut(segment, tail, next, end_missing); });
  bytes_before_ += size;
  Report(0);
  if (!cut.ok()) return cut.status();
  log_.bytes_cut += *cut;
  return absl::OkStatus();
}

absl::Status Loader::OpenOne(Offset base, std::optional<Offset> next) {
  ASSIGN_OR_RETURN(
      auto segment,
      NeedsScan(next) ? Segment::OpenToRecover(fs_, directory_, base, options_.index_interval_bytes)
                      : Segment::Open(fs_, directory_, base, options_.index_interval_bytes));
  const Offset end_missing = std::max(next.value_or(recovery_point_), recovery_point_);
  const Offset known_durable = std::min(recovery_point_, next.value_or(recovery_point_));
  // If the next segment begins at the end of the last valid batch, no records are missing. The
  // bytes between them do not belong to any batch.
  const bool may_be_cut = !next || *next > recovery_point_ || segment->next_offset() >= *next;
  // Segment::Open() checks no CRC, so a damaged last batch can claim too many offsets. The log
  // would then end too late, or the later segments would look like duplicates of this one.
  bool has_doubtful_end = next && segment->next_offset() > *next;
  if (!next && segment->sound() && base < recovery_point_ &&
      recovery_point_ < segment->next_offset()) {
    RETURN_IF_ERROR(segment->VisitBatchOf(segment->next_offset() - 1, [&](const BatchHeader& last) {
      has_doubtful_end = last.base_offset < recovery_point_;
    }));
  }
  if (has_doubtful_end || (!segment->sound() && may_be_cut)) {
    RETURN_IF_ERROR(Recover(*segment, next, known_durable, end_missing));
  } else if (!segment->sound()) {
    return DamageError({segment->path(), segment->size_bytes(), segment->next_offset(), *next,
                        segment->unsound_reason()});
  }
  log_.segments.push_back(std::move(segment));
  return absl::OkStatus();
}

absl::Status Loader::GiveUp(Offset base) {
  RETURN_IF_ERROR(CreateDirectories(fs_, options_.quarantine_directory));
  for (const char* suffix : {".log", ".index", ".timeindex"}) {
    const absl::Status moved = fs_.Rename(SegmentPath(directory_, base, suffix),
                                          SegmentPath(options_.quarantine_directory, base, suffix));
    if (!moved.ok() && !absl::IsNotFound(moved)) return moved;
  }
  return fs_.SyncDirectory(options_.quarantine_directory);
}

absl::Status Loader::GiveUpTail(const Segment& segment, uint64_t from) {
  RETURN_IF_ERROR(CreateDirectories(fs_, options_.quarantine_directory));
  const std::string to =
      absl::StrCat(SegmentPath(options_.quarantine_directory, segment.base_offset(), ".log"),
                   ".from-byte-", from);
  ASSIGN_OR_RETURN(const auto source, fs_.Open(segment.path(), FileSystem::OpenMode::kReadOnly));
  ASSIGN_OR_RETURN(const auto copy, fs_.Open(to, FileSystem::OpenMode::kCreateNew));
  for (uint64_t at = from; at < source->size();) {
    auto bytes = source->ReadAt(at, kCopyBytes);
    if (IsReadFailure(bytes.status())) {
      LOG(WARNING) << to
                   << " contains only the bytes before the first one that the disk cannot read: "
                   << Describe(bytes.status());
      break;
    }
    if (!bytes.ok()) return bytes.status();
    if (bytes->empty()) break;
    at += bytes->size();
    RETURN_IF_ERROR(copy->Append(Buffer(*std::move(bytes))));
  }
  RETURN_IF_ERROR(copy->Sync());
  return fs_.SyncDirectory(options_.quarantine_directory);
}

absl::Status Loader::DropFrom(std::set<Offset>::const_iterator first) {
  for (auto it = bases_.cend(); it != first;) {
    --it;
    LOG(WARNING) << SegmentPath(directory_, *it, ".log")
                 << (gives_up() ? " is moved to " + options_.quarantine_directory +
                                      ": it comes after a gap"
                                : " is deleted: it comes after a gap, after the recovery point");
    const auto file =
        fs_.Open(SegmentPath(directory_, *it, ".log"), FileSystem::OpenMode::kReadOnly);
    if (file.ok()) log_.bytes_cut += (*file)->size();
    RETURN_IF_ERROR(gives_up() ? GiveUp(*it) : RemoveSegmentFiles(fs_, directory_, *it));
    RETURN_IF_ERROR(fs_.SyncDirectory(directory_));
  }
  bases_.erase(first, bases_.cend());
  return absl::OkStatus();
}

absl::StatusOr<bool> Loader::IsSurplus(std::set<Offset>::const_iterator last, Offset end) {
  if (last != bases_.cend()) return *last == end;
  ASSIGN_OR_RETURN(const auto newest,
                   Segment::Open(fs_, directory_, *std::prev(last), options_.index_interval_bytes));
  return newest->sound() && newest->next_offset() <= end;
}

absl::Status Loader::ResolveOverlap(std::set<Offset>::const_iterator first, Offset end) {
  const auto last = bases_.lower_bound(end);
  ASSIGN_OR_RETURN(const auto surplus, IsSurplus(last, end));
  if (gives_up()) {
    if (!surplus) return DropFrom(first);
    for (auto it = first; it != last; ++it) {
      LOG(WARNING) << SegmentPath(directory_, *it, ".log") << " is moved to "
                   << options_.quarantine_directory << ": other segments contain all its offsets";
      RETURN_IF_ERROR(GiveUp(*it));
    }
    bases_.erase(first, last);
    return fs_.SyncDirectory(directory_);
  }
  std::vector<std::string> files;
  for (auto it = first; it != last; ++it) files.push_back(SegmentPath("", *it, ".log"));
  return DamageError({directory_, 0, *first, end,
                      absl::StrCat("two segments overlap, but none is missing: ",
                                   SegmentPath("", log_.segments.back()->base_offset(), ".log"),
                                   " ends at offset ", end.value(), ", and ",
                                   SegmentPath("", *first, ".log"), " begins before it"),
                      surplus ? absl::StrJoin(files, ", ") : "?"});
}

absl::Status Loader::CheckStart() {
  ASSIGN_OR_RETURN(const auto stored, ReadAnnouncement(kLogStartFile));
  const Offset start = stored.value_or(Offset(0));
  if (bases_.empty()) {
    if (start == Offset(0)) return absl::OkStatus();
    if (gives_up()) return BeginAt(start);
    return DamageError(
        {directory_, 0, start, std::max(recovery_point_, start + 1),
         absl::StrCat("it has no segments, but the log started at offset ", start.value())});
  }
  const Offset first = *bases_.begin();
  if (first > start && gives_up()) {
    if (options_.bucket_end && first > *options_.bucket_end) {
      RETURN_IF_ERROR(DropFrom(bases_.cbegin()));
      return BeginAt(start);
    }
    LOG(WARNING) << directory_ << ": the log now starts at offset " << first << " instead of "
                 << start << "; the missing records are lost";
    log_.start = first;
    return StoreLogStart(fs_, directory_, first);
  }
  if (first > start) {
    return DamageError({directory_, 0, start, first,
                        absl::StrCat("its first segment begins at offset ", first.value(),
                                     ", but the log starts at ", start.value(),
                                     ": the first segment is missing")});
  }
  log_.start = start;
  return absl::OkStatus();
}

absl::Status Loader::BeginAt(Offset start) {
  const auto segment = ApplyReset(fs_, directory_, start, options_.index_interval_bytes, {});
  if (!segment.ok()) return segment.status();
  bases_.insert(start);
  log_.start = start;
  return absl::OkStatus();
}

absl::Status Loader::OpenAll() {
  for (auto it = bases_.cbegin(); it != bases_.cend();) {
    const auto after = std::next(it);
    const auto next = after == bases_.cend() ? std::nullopt : std::optional<Offset>(*after);
    RETURN_IF_ERROR(OpenOne(*it, next));
    const Offset end = log_.segments.back()->next_offset();
    if (next && end != *next) {
      const bool overlaps = end > *next;
      ASSIGN_OR_RETURN(const auto damage,
                       std::min(end, *next) < recovery_point_ ? true : IsDamage(end));
      if (overlaps && (damage || gives_up())) {
        RETURN_IF_ERROR(ResolveOverlap(after, end));
        it = std::next(it);
        continue;
      }
      if (damage) {
        return DamageError({directory_, 0, end, std::max(*next, end + 1),
                            absl::StrCat(log_.segments.back()->path(), " ends at offset ",
                                         end.value(), ", but the next segment begins at ",
                                         next->value(), ": a segment is missing or truncated")});
      }
      RETURN_IF_ERROR(DropFrom(after));
    }
    it = std::next(it);
  }
  const Offset end = log_.segments.back()->next_offset();
  if (end < recovery_point_) {
    return DamageError(
        {directory_, 0, end, recovery_point_,
         absl::StrCat("the log ends at offset ", end.value(), ", but records up to offset ",
                      recovery_point_.value(), " were durable")});
  }
  return absl::OkStatus();
}

absl::Status Loader::LoadDerived() {
  const Offset start = log_.segments.front()->base_offset();
  const Offset end = log_.segments.back()->next_offset();
  log_.derived = std::make_unique<DerivedLogState>(fs_, directory_);
  RETURN_IF_ERROR(log_.derived->Load(start, end));
  const Offset from = log_.derived->incomplete_from();
  for (const auto& segment : log_.segments) {
    if (segment->next_offset() <= from) continue;
    absl::Status status = segment->VisitHeaders(
        std::max(from, segment->base_offset()),
        [this](const BatchHeader& header) { log_.derived->AddBatch(header); });
    if (!status.ok()) return status;
  }
  log_.derived->FinishLoad(log_.start);
  return absl::OkStatus();
}

absl::StatusOr<LoadedLog> Loader::Load() {
  RETURN_IF_ERROR(CreateDirectories(fs_, directory_));
  RETURN_IF_ERROR(ReadAnnouncements());
  RETURN_IF_ERROR(RecoverCompaction());
  ASSIGN_OR_RETURN(auto bases, SegmentBases(fs_, directory_));
  bases_ = std::move(bases);
  RETURN_IF_ERROR(CheckStart());
  if (bases_.empty()) {
    if (recovery_point_ > Offset(0) && !gives_up()) {
      return DamageError({directory_, 0, Offset(0), recovery_point_, "it has no segments"});
    }
    ASSIGN_OR_RETURN(auto first,
                     Segment::Create(fs_, directory_, Offset(0), options_.index_interval_bytes));
    // Without this sync, a crash could keep the name of a later segment but lose this one. The log
    // would then look as if its first segment were missing.
    RETURN_IF_ERROR(fs_.SyncDirectory(directory_));
    log_.segments.push_back(std::move(first));
  } else {
    // The log start may be greater than an old recovery point. Everything below the log start was
    // durable.
    recovery_point_ = std::max(recovery_point_, log_.start);
    for (auto it = bases_.begin(); it != bases_.end(); ++it) {
      const auto after = std::next(it);
      if (!NeedsScan(after == bases_.end() ? std::nullopt : std::optional<Offset>(*after)))
        continue;
      ASSIGN_OR_RETURN(const auto file, fs_.Open(SegmentPath(directory_, *it, ".log"),
                                                 FileSystem::OpenMode::kReadOnly));
      bytes_total_ += file->size();
    }
    RETURN_IF_ERROR(OpenAll());
  }
  RETURN_IF_ERROR(LoadDerived());
  RETURN_IF_ERROR(RepairCompactionState());
  log_.durable = options_.clean_stop && log_.bytes_cut == 0 ? log_.segments.back()->next_offset()
                                                            : recovery_point_;
  return std::move(log_);
}

}  // namespace

absl::StatusOr<LoadedLog> LoadLog(FileSystem& fs, const std::string& directory,
                                  const LoadOptions& options) {
  return Loader(fs, directory, options).Load();
}

absl::Status AnnounceTruncation(FileSystem& fs, const std::string& directory, Offset offset) {
  return Announce(fs, JoinPath(directory, kTruncatedToFile), offset);
}

absl::Status AnnounceReset(FileSystem& fs, const std::string& directory, Offset offset,
                           const ProducerState::Producers& producers) {
  return WriteSealedJson(fs, JoinPath(directory, kLogResetFile), kAnnouncementVersion,
                         {{"offset", offset.value()}, {"producers", ProducersToJson(producers)}});
}

absl::Status StoreLogStart(FileSystem& fs, const std::string& directory, Offset offset) {
  return Announce(fs, JoinPath(directory, kLogStartFile), offset);
}

absl::StatusOr<std::unique_ptr<Segment>> ApplyReset(FileSystem& fs, const std::string& directory,
                                                    Offset offset, int64_t index_interval_bytes,
                                                    const ProducerState::Producers& producers) {
  ASSIGN_OR_RETURN(const auto bases, SegmentBases(fs, directory));
  for (auto it = bases.rbegin(); it != bases.rend(); ++it) {
    RETURN_IF_ERROR(RemoveSegmentFiles(fs, directory, *it));
  }
  RETURN_IF_ERROR(DiscardSwaps(fs, directory));
  const absl::Status forgotten = fs.RemoveFile(JoinPath(directory, kCompactionFile));
  if (!forgotten.ok() && !absl::IsNotFound(forgotten)) return forgotten;
  // The stored leader epochs and producers belong to the deleted batches.
  DerivedLogState derived(fs, directory);
  RETURN_IF_ERROR(derived.Reset(offset, producers));
  auto segment = Segment::Create(fs, directory, offset, index_interval_bytes);
  if (!segment.ok()) return segment;
  RETURN_IF_ERROR(fs.SyncDirectory(directory));
  RETURN_IF_ERROR(StoreLogStart(fs, directory, offset));
  const absl::Status removed = fs.RemoveFile(JoinPath(directory, kLogResetFile));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  RETURN_IF_ERROR(fs.SyncDirectory(directory));
  return segment;
}

}  // namespace conclave::log
