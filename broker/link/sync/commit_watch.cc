#include "broker/link/sync/commit_watch.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/crc32c.h"

namespace conclave::link {
namespace {

// Returns a checksum of the group's offsets at the source for each topic.
std::map<std::string, uint32_t> ChecksumsOfOffsets(const MirroredGroup& group) {
  std::map<std::string, uint32_t> checksums;
  for (const auto& [key, position] : group.positions) {
    uint32_t& checksum = checksums[key.first];
    checksum = Crc32c(absl::StrCat(checksum, " ", key.second, " ",
                                   position.lowered_from.value_or(position.at_source)));
  }
  return checksums;
}

}  // namespace

v1::FindQuietTimesRequest::Group CommitWatch::QuestionFor(const std::string& name,
                                                          const MirroredGroup& group) {
  v1::FindQuietTimesRequest::Group question;
  question.set_name(name);
  for (const auto& [topic, checksum] : ChecksumsOfOffsets(group))
    (*question.mutable_checksums())[topic] = checksum;
  return question;
}

void CommitWatch::Observe(const MirroredGroups& groups, MonotonicTime now) {
  std::erase_if(groups_, [&groups](const auto& entry) { return !groups.contains(entry.first); });
  for (const auto& [name, group] : groups) {
    if (!group.error.ok()) continue;
    WatchedGroup& watched = groups_[name];
    const WatchedGroup before = std::exchange(watched, {group.has_members_at_source, {}});
    for (const auto& [topic, checksum] : ChecksumsOfOffsets(group)) {
      WatchedTopic& seen = watched.topics[topic] = {checksum};
      // A member commits a last time when it leaves.
      if (before.has_members || watched.has_members) continue;
      const auto known = before.topics.find(topic);
      const bool is_same = known != before.topics.end() && known->second.checksum == checksum;
      seen.changed_at = is_same ? known->second.changed_at : now;
    }
  }
}

int64_t CommitWatch::QuietMilliseconds(const v1::FindQuietTimesRequest::Group& asked,
                                       MonotonicTime now) const {
  const auto group = groups_.find(asked.name());
  if (group == groups_.end()) return 0;
  int64_t quiet_ms = INT64_MAX;
  if (group->second.has_members) return quiet_ms;
  for (const auto& topic : asked.checksums()) {
    const auto seen = group->second.topics.find(topic.first);
    if (seen == group->second.topics.end() || seen->second.checksum != topic.second) return 0;
    if (const auto& changed_at = seen->second.changed_at)
      quiet_ms = std::min(quiet_ms, (now - *changed_at).milliseconds());
  }
  return quiet_ms;
}

v1::FindQuietTimesResponse CommitWatch::Answer(const v1::FindQuietTimesRequest& request,
                                               MonotonicTime now) const {
  v1::FindQuietTimesResponse response;
  for (const auto& group : request.groups()) response.add_quiet_ms(QuietMilliseconds(group, now));
  return response;
}

}  // namespace conclave::link
