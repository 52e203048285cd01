#include <glog/logging.h>

#include "broker/journal/journal_format.h"
#include "broker/journal/recovered_journal.h"
#include "common/base/fs/sim_file_system.h"
#include "tests/fuzz/files.h"
#include "tests/fuzz/records.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

std::vector<v1::JournalGroup> SampleGroups() {
  std::vector<v1::JournalGroup> groups(4);
  for (size_t i = 0; i < groups.size(); ++i) {
    const ProducedBatch& first = SampleBatches()[2 * i];
    groups[i].set_sequence(i + 1);
    groups[i].set_first_needed(1);
    v1::JournalRecords& records = *groups[i].add_records();
    records.set_topic_id(kSampleId);
    records.set_batches(first.bytes.ToString() + SampleBatches()[2 * i + 1].bytes.ToString());
    v1::JournalOffset& previous = *groups[i].add_previous_ends();
    previous.set_topic_id(kSampleId);
    previous.set_offset(first.header.base_offset.value());
  }
  return groups;
}

Files JournalWith(const std::vector<v1::JournalGroup>& groups) {
  constexpr journal::JournalKey kKey = 7;
  std::string first = journal::EncodeJournalKey(kKey), second = first;
  for (size_t i = 0; i < groups.size(); ++i)
    (i < 2 ? first : second) += journal::EncodeJournalGroup(groups[i], kKey);
  return {{"/journal/1", first},
          {"/journal/2", second},
          {"/journal/key",
           journal::EncodeJournalKeyFile(kKey, {{1, first.size()}, {2, second.size()}})}};
}

}  // namespace

bool FuzzJournal(Mutator& mutator) {
  std::vector<v1::JournalGroup> groups = SampleGroups();
  const size_t forgeries = mutator.Below(4);
  for (size_t i = 0; i < forgeries; ++i) mutator.Edit(mutator.Pick(groups));
  Files files = JournalWith(groups);
  for (size_t edits = mutator.Below(3); edits > 0; --edits) CorruptFile(mutator, files);
  SimFileSystem fs;
  WriteFiles(fs, files);
  const auto records = journal::RecoveredJournal::Read(fs, "/journal").value();
  auto options = SmallLogOptions();
  options.journaled = records.Find({*TopicId::FromBytes(kSampleId), PartitionIndex(0)});
  if (options.journaled == nullptr) return false;
  const auto log = log::PartitionLog::Open(fs, kLogDirectory, options);
  if (!log.ok()) return false;
  if (forgeries == 0) {
    CheckHasOnlySamples(**log);
    // A damaged last group looks like an interrupted write. So do the last two, if both are
    // damaged.
    CHECK(!records.damage().empty() ||
          (*log)->log_end().value() >= groups[2].previous_ends(0).offset())
        << "records are lost without an error";
  }
  return UseLog(mutator, **log).ok();
}

}  // namespace conclave::fuzz
