#include "broker/bucket/cut_history.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/cut_choice.h"

namespace conclave::bucket {
namespace {

// Returns the progress that the uploads will have when they have reached the known ends of `cut`.
UploadedTopics ProgressAt(const v1::BackupCut& cut) {
  UploadedTopics progress;
  for (const v1::BackupCut::Topic& topic : cut.topics()) {
    for (const int64_t end : topic.ends())
      progress[TopicId::FromBytes(topic.topic_id()).value_or(TopicId())].ends.push_back(
          end < 0 ? INT64_MAX : end);
  }
  return progress;
}

}  // namespace

std::string FindLaggingPartition(const v1::BackupCut& cut, const UploadedTopics& uploaded,
                                 const v1::CutChoice& choice) {
  for (const v1::BackupCut::Topic& topic : cut.topics()) {
    const auto found = uploaded.find(TopicId::FromBytes(topic.topic_id()).value_or(TopicId()));
    if (found == uploaded.end()) continue;
    const auto& [name, ends] = found->second;
    for (int i = 0; i < topic.ends_size(); ++i) {
      const int64_t reached = i < std::ssize(ends) ? ends[static_cast<size_t>(i)] : 0;
      if ((topic.ends(i) < 0 || reached < topic.ends(i)) && CutWaitsFor(choice, name, i))
        return absl::StrCat(name, "-", i);
    }
  }
  return "";
}

void CutHistory::Add(const std::string& key, v1::BackupCut cut) {
  for (v1::BackupCut::Topic& topic : *cut.mutable_topics()) topic.clear_groups();
  // The message is copied, because a moved message would keep the memory of its cleared groups.
  cuts_[key] = cut;
}

void CutHistory::KeepOnly(const std::vector<std::string>& keys) {
  std::erase_if(cuts_,
                [&](const auto& entry) { return !std::ranges::binary_search(keys, entry.first); });
}

std::string CutHistory::NewestConsistent(const UploadedTopics& uploaded) const {
  for (auto cut = cuts_.rbegin(); cut != cuts_.rend(); ++cut) {
    if (FindLaggingPartition(cut->second, uploaded).empty()) return cut->first;
  }
  return "";
}

std::vector<std::string> CutHistory::Obsolete(std::vector<std::string> keys,
                                              const UploadedTopics& uploaded) const {
  const std::string consistent = NewestConsistent(uploaded);
  std::erase_if(keys, [&](const std::string& key) { return key >= consistent; });
  const auto oldest = cuts_.upper_bound(consistent);
  if (static_cast<size_t>(std::distance(oldest, cuts_.end())) <= kMaxWaiting) return keys;
  // The oldest waiting cut stays, so that slow uploads reach it at last. The newest ones stay for
  // an operator who excludes the slow partition.
  const bool is_reachable =
      FindLaggingPartition(oldest->second, ProgressAt(cuts_.rbegin()->second)).empty();
  keys.push_back(std::next(oldest, is_reachable ? 1 : 0)->first);
  return keys;
}

v1::CutReport CutHistory::Report(const UploadedTopics& uploaded) const {
  v1::CutReport report;
  const std::string key = NewestConsistent(uploaded);
  if (Has(key) && cuts_.at(key).has_unix_ms()) report.set_unix_ms(cuts_.at(key).unix_ms());
  if (Has(key)) report.set_omitted_groups(cuts_.at(key).omitted_groups());
  if (const auto next = cuts_.upper_bound(key); next != cuts_.end())
    report.set_held_back_by(FindLaggingPartition(next->second, uploaded));
  return report;
}

}  // namespace conclave::bucket
