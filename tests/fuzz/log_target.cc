#include <glog/logging.h>

#include "broker/log/changes/log_loader.h"
#include "broker/log/checkpoints/compaction_state.h"
#include "broker/log/checkpoints/known_damage.h"
#include "broker/log/segments/dump.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/fs/sim_file_system.h"
#include "tests/fuzz/files.h"
#include "tests/fuzz/records.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

// Returns the files of a closed log. An interrupted log also has the files that exist only during
// rare operations.
Files SampleLog(bool is_interrupted) {
  SimFileSystem fs;
  const auto log = log::PartitionLog::Open(fs, kLogDirectory, SmallLogOptions()).value();
  for (const auto& [bytes, header] : SampleBatches())
    CHECK(log->AppendAsFollower(bytes, CheckBatchRun(bytes).value(), kNow).ok());
  CHECK(log->Close().ok());
  if (!is_interrupted) return ReadFiles(fs, kLogDirectory);
  CHECK(log::StoreLogStart(fs, kLogDirectory, Offset(1)).ok());
  CHECK(log::StoreKnownDamage(fs, kLogDirectory, {Offset(3)}).ok());
  CHECK(log::StoreCompactionState(fs, kLogDirectory,
                                  {Offset(10), Offset(10), Offset(3), {{Offset(6), kNow}}})
            .ok());
  CHECK(log::AnnounceTruncation(fs, kLogDirectory, log->log_end()).ok());
  CHECK(log::AnnounceReset(fs, kLogDirectory, log->log_end(), log->producers().producers()).ok());
  return ReadFiles(fs, kLogDirectory);
}

absl::Status Dump(FileSystem& fs, const std::string& path) {
  const auto check = [](const std::string& line) { CHECK(line.starts_with("{")); };
  return path.ends_with(".log") ? log::DumpSegment(fs, path, /*records=*/true, check)
                                : log::DumpIndex(fs, path, check);
}

// Accepts the loss of damaged records, as PartitionLog::Open() describes it.
auto OpenOrRepair(FileSystem& fs, log::PartitionLog::OpenOptions& options) {
  auto log = log::PartitionLog::Open(fs, kLogDirectory, options);
  const auto damage = log::DamageOf(log.status());
  if (!damage) return log;
  options.clean_stop = false;
  options.quarantine_directory = "/data/quarantine";
  options.recovery_point = std::min(options.recovery_point, damage->first_missing);
  return log::PartitionLog::Open(fs, kLogDirectory, options);
}

}  // namespace

bool FuzzLog(Mutator& mutator) {
  static const Files samples[] = {SampleLog(false), SampleLog(true)};
  Files files = mutator.Pick(samples);
  if (mutator.Below(8) != 7) files.erase(JoinPath(kLogDirectory, log::kLogResetFile));
  auto options = SmallLogOptions();
  options.clean_stop = mutator.Maybe();
  options.no_torn_writes = mutator.Maybe();
  options.recovery_point =
      (options.clean_stop ? SampleBatches().back() : mutator.Pick(SampleBatches()))
          .header.next_offset();
  const bool is_forged = mutator.Maybe();
  for (size_t edits = mutator.Below(5); edits > 0; --edits)
    (is_forged && mutator.Below(4) != 3 ? ForgeFile : CorruptFile)(mutator, files);
  SimFileSystem fs;
  WriteFiles(fs, files);
  if (mutator.Rarely()) return Dump(fs, mutator.Pick(files).first).ok();
  const auto log = OpenOrRepair(fs, options);
  if (!log.ok()) return false;
  if (!is_forged) {
    CHECK_GE((*log)->log_end(), options.recovery_point) << "records are lost without an error";
    CheckHasOnlySamples(**log);
  }
  return UseLog(mutator, **log).ok();
}

}  // namespace conclave::fuzz
