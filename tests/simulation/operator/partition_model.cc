#include "tests/simulation/operator/partition_model.h"

#include "absl/strings/str_cat.h"

namespace conclave::operator_sim {

void PartitionModel::Apply(const TopicRules& rules, MonotonicTime now) {
  has_unsynced_records_ |= rules.acknowledges_unsynced;
  int64_t later_bytes = kMaxRecordBytes;
  std::set<std::string> later_keys;

  for (auto each = records_.rbegin(); each != records_.rend(); ++each) {
    Entry& record = each->second;
    record.may_be_deleted |= (now - record.sent.sent_at).milliseconds() >= rules.retention_ms ||
                             later_bytes >= rules.retention_bytes ||
                             later_keys.contains(record.sent.key) ||
                             (rules.compacts && record.sent.is_tombstone);
    later_bytes += kMaxRecordBytes;
    if (rules.compacts && !record.sent.is_aborted) later_keys.insert(record.sent.key);
  }
}

void PartitionModel::AllowDeletionBelow(int64_t offset) {
  for (auto& [number, record] : records_)
    record.may_be_deleted |= record.offset.value_or(0) < offset;
}

void PartitionModel::AllowLoss(int64_t offset) {
  for (auto& [number, record] : records_) {
    if (record.offset.value_or(0) < offset) record.may_be_lost = record.was_ever_at_risk = true;
  }
}

void PartitionModel::PowerWasLost() {
  if (has_unsynced_records_) AllowLoss();
}

void PartitionModel::AllowSkip(const std::string& group, int64_t offset) {
  for (auto& [number, record] : records_) {
    if (record.offset.value_or(0) < offset) record.may_be_skipped_by.insert(group);
  }
}

std::string PartitionModel::Compare(const PartitionContents& contents, bool may_have_duplicates) {
  if (std::string missing = FindMissing(contents); !missing.empty()) return missing;
  std::set<int64_t> seen;
  for (const auto& [offset, number] : contents.numbers) {
    const std::string name = absl::StrCat("record ", number, " at offset ", offset);
    if (!records_.contains(number)) return name + " was never sent to this partition";
    Entry& record = records_.at(number);
    if (!seen.insert(number).second && !may_have_duplicates && !record.was_ever_at_risk)
      return name + " is stored twice";
    if (record.sent.is_aborted && !record.was_ever_at_risk)
      return name + " is visible, although its transaction has not committed";
    record.offset = offset;
    record.may_be_lost = false;
  }
  return "";
}

std::string PartitionModel::FindMissing(const PartitionContents& contents) const {
  std::map<std::string, int64_t> last_offsets;
  for (const auto& [offset, number] : contents.numbers) {
    if (records_.contains(number)) last_offsets[records_.at(number).sent.key] = offset;
  }
  for (const auto& [number, record] : records_) {
    if (!record.offset || record.may_be_lost) continue;
    const int64_t offset = *record.offset;
    if (offset >= contents.last_stable_offset && offset < contents.high_watermark) continue;
    const auto found = contents.numbers.find(offset);
    if (found != contents.numbers.end() && found->second == number) continue;
    const std::string name = absl::StrCat("record ", number, " at offset ", offset);
    if (found != contents.numbers.end()) return name + " has been replaced by another one";
    if (!record.may_be_deleted) return name + " is gone, although nothing allows its deletion";
    const auto last = last_offsets.find(record.sent.key);
    if (last != last_offsets.end() && last->second < offset)
      return name + " is gone, so that its key has an older value again";
  }
  return "";
}

std::vector<int64_t> PartitionModel::OwedTo(const std::string& group) const {
  std::vector<int64_t> numbers;
  for (const auto& [number, record] : records_) {
    if (record.offset && !record.may_be_deleted && !record.was_ever_at_risk &&
        !record.may_be_skipped_by.contains(group))
      numbers.push_back(number);
  }
  return numbers;
}

}  // namespace conclave::operator_sim
