#include "broker/link/promotion/source_queues.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_settings.h"
#include "common/base/error/coroutine_macros.h"
#include "common/data/config/group_config.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/topic.h"

namespace conclave::link {
namespace {

// Returns nullptr unless a link copies the topic or has promoted it.
const v1::LinkedTopicRecord* LinkStateOfTopic(const MetadataImage& image, const std::string& name) {
  const Topic* topic = image.FindTopic(name);
  return topic == nullptr ? nullptr : image.links().FindTopic(topic->id);
}

// Returns 0 unless the topic is a read-only copy.
uint64_t LinkThatCopies(const MetadataImage& image, const std::string& name) {
  const Topic* topic = image.FindTopic(name);
  return topic == nullptr ? 0 : image.links().CopyingLinkOf(topic->id);
}

std::string DeadLetterTopicHere(const MetadataImage& image, const SourceQueue& queue) {
  return ResolveShareGroupConfig(image.ConfigsOfGroup(queue.name)).dead_letter_topic;
}

std::string DescribeUncheckedQueue(const SourceQueue& queue) {
  return absl::StrCat("it is unknown whether share group ", SourceText(queue.name),
                      " would keep its failed jobs here: ", queue.error.message());
}

void CheckKeepsFailedJobs(const MetadataImage& image, const SourceQueue& queue,
                          PromotionObstacles& found) {
  if (queue.dead_letter_topic.empty()) return;
  if (DeadLetterTopicHere(image, queue).empty()) {
    found.obstacles.push_back(absl::StrCat(
        "group ", SourceText(queue.name),
        " would discard failed jobs, because its topic for dead letters is not set here. 'conclave "
        "link describe' shows why. Remove that cause, or use 'conclave config set --group'"));
  } else if (LinkStateOfTopic(image, queue.dead_letter_topic) == nullptr) {
    found.warnings.push_back(absl::StrCat("the dead letters of group ", SourceText(queue.name),
                                          " stay at the source, because no link copies topic ",
                                          queue.dead_letter_topic));
  }
}

}  // namespace

Future<absl::StatusOr<SourceQueues>> ReadSourceQueues(const LinkClusters& ends) {
  constexpr size_t kQueuesAtOnce = 100;
  const NameFilter filter(ends.link.settings());
  const GroupQuery query{
      .selects_group = [&](const std::string& group) { return filter.SelectsGroup(group); },
      .selects_topic =
          [&](const std::string& topic) {
            return LinkStateOfTopic(ends.local.image(), topic) != nullptr;
          },
      .selects_only_share_groups = true};
  CO_ASSIGN_OR_RETURN(const SourceGroups groups, co_await ReadGroups(ends.source, query));
  SourceQueues queues;
  std::vector<std::string> names;
  for (const auto& [name, group] : groups) {
    if (group.error.ok() && group.offsets.empty()) continue;
    SourceQueue& queue = queues[name] = {.name = name, .error = group.error};
    for (const auto& [key, start] : group.offsets) queue.topics.insert(key.first);
    if (group.error.ok()) names.push_back(name);
  }
  for (size_t i = 0; i < names.size(); i += kQueuesAtOnce) {
    const auto some = std::span(names).subspan(i, std::min(kQueuesAtOnce, names.size() - i));
    CO_ASSIGN_OR_RETURN(
        const auto settings,
        co_await ReadSettings(ends.source, "", SettingsOwner::kGroup, {some.begin(), some.end()}));
    for (const auto& [name, read] : settings) {
      queues.at(name).error = read.status();
      if (read.ok() && read->values.contains(kDeadLetterTopic))
        queues.at(name).dead_letter_topic = read->values.at(kDeadLetterTopic);
    }
  }
  co_return queues;
}

void CheckQueuePromotion(const MetadataImage& image, const v1::LinkRecord& link,
                         const SourceQueue& queue, const std::set<std::string>& promoted,
                         bool is_ignored, PromotionObstacles& found) {
  if (!queue.error.ok())
    (is_ignored ? found.warnings : found.obstacles).push_back(DescribeUncheckedQueue(queue));
  std::set<std::string> topics = {queue.dead_letter_topic, DeadLetterTopicHere(image, queue)};
  topics.erase("");
  if (topics.empty()) return;
  topics.insert(queue.topics.begin(), queue.topics.end());
  if (std::erase_if(topics, [&](const auto& name) { return promoted.contains(name); }) == 0) return;
  CheckKeepsFailedJobs(image, queue, found);
  std::vector<std::string> missing;
  for (const std::string& name : topics) {
    const uint64_t copying = LinkThatCopies(image, name);
    if (copying == link.id()) {
      missing.push_back(name);
    } else if (copying != 0) {
      found.warnings.push_back(absl::StrCat(
          "queue ", SourceText(queue.name), " also needs topic ", name,
          ", which another link copies. Promote it before you start a worker or a redrive in "
          "either cluster, or failed jobs may be lost"));
    }
  }
  if (missing.empty()) return;
  found.obstacles.push_back(absl::StrCat(
      "the topics of queue ", SourceText(queue.name),
      " and its topic for dead letters move only together, or failed jobs could be lost. Add these "
      "topics to the command: ",
      absl::StrJoin(missing, " ")));
}

void CheckQueueMove(const MetadataImage& image, const SourceQueue& queue,
                    PromotionObstacles& found) {
  if (!queue.error.ok()) found.obstacles.push_back(DescribeUncheckedQueue(queue));
  CheckKeepsFailedJobs(image, queue, found);
  const std::string topic = DeadLetterTopicHere(image, queue);
  if (LinkThatCopies(image, topic) == 0) return;
  found.obstacles.push_back(absl::StrCat(
      "queue ", SourceText(queue.name), " cannot write its dead letters here, because topic ",
      topic,
      " is a read-only copy. Move the queue by naming that topic and the topics of its jobs in one "
      "'conclave link promote'"));
}

}  // namespace conclave::link
