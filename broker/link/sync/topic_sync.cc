#include "broker/link/sync/topic_sync.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/link/source/source_settings.h"
#include "common/base/error/coroutine_macros.h"
#include "common/data/link/followed_settings.h"
#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/link_updates.pb.h"

namespace conclave::link {
namespace {

bool IsUpToDate(const MetadataImage& image, uint64_t link, const std::string& name,
                const SourceTopic& source, const ConfigMap& settings) {
  const Topic* topic = image.FindTopic(name);
  return topic != nullptr && image.links().CopyingLinkOf(topic->id) == link &&
         topic->partitions.size() >= source.partitions.size() &&
         MissingSettings(settings, topic->own_configs, topic->configs).empty();
}

Future<absl::Status> SyncSomeTopics(const LinkEnds& ends, const SourceMetadata& metadata,
                                    std::vector<std::string> names, TopicOmissions& omissions) {
  CO_ASSIGN_OR_RETURN(
      const auto settings,
      co_await ReadSettings(ends.source, "", SettingsOwner::kTopic, std::move(names)));
  v1::UpdateLinkRequest request;
  request.set_link_id(ends.link.id());
  for (const auto& [name, read] : settings) {
    const auto followed = read.ok() ? FollowSettings(read->values) : read.status();
    if (!followed.ok()) {
      omissions.topics[name] = std::string(followed.status().message());
      continue;
    }
    for (const auto& [key, value] : followed->refused)
      omissions.settings.push_back(absl::StrCat("topic ", name, ": Conclave does not accept ", key,
                                                "=", value, ", so the copy has another value"));
    const SourceTopic& source = metadata.topics.at(name);
    if (IsUpToDate(ends.local.image(), ends.link.id(), name, source, followed->values)) continue;
    v1::UpdateLinkRequest::Topic& topic = *request.add_topics();
    topic.set_name(name);
    if (!source.id.IsNone()) topic.set_source_topic_id(source.id.ToBytes());
    topic.set_partitions(static_cast<int32_t>(source.partitions.size()));
    topic.mutable_configs()->insert(followed->values.begin(), followed->values.end());
  }
  if (request.topics().empty()) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto response, co_await ends.local.Update(request));
  for (int i = 0; i < request.topics_size(); ++i) {
    if (response.results(i).code() != v1::NONE)
      omissions.topics[request.topics(i).name()] = response.results(i).message();
  }
  co_return absl::OkStatus();
}

}  // namespace

std::vector<std::string> SelectedTopics(const MetadataImage& image, const v1::LinkRecord& link,
                                        const SourceMetadata& source) {
  const NameFilter filter(link.settings());
  const LinkedTopics copied = CopiedTopicsOf(image, link.id());
  const std::set<std::string> promoted(link.promoted_topics().begin(),
                                       link.promoted_topics().end());
  std::vector<std::string> names;
  for (const auto& [name, topic] : source.topics) {
    const bool is_selected =
        copied.contains(name)
            ? source.GetTopic(name, copied.at(name).record.source_topic_id()).ok()
            : !link.is_finished() && !promoted.contains(name) && filter.SelectsTopic(name);
    if (is_selected) names.push_back(name);
  }
  return names;
}

Future<absl::StatusOr<TopicOmissions>> SyncTopics(const LinkEnds& ends) {
  const std::shared_ptr<const SourceMetadata> metadata = ends.source.metadata();
  const std::vector<std::string> names = SelectedTopics(ends.local.image(), ends.link, *metadata);
  TopicOmissions omissions;
  for (size_t i = 0; i < names.size(); i += kTopicsAtOnce) {
    const auto some = std::span(names).subspan(i, std::min(kTopicsAtOnce, names.size() - i));
    CO_RETURN_IF_ERROR(
        co_await SyncSomeTopics(ends, *metadata, {some.begin(), some.end()}, omissions));
  }
  co_return omissions;
}

}  // namespace conclave::link
