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
#include "broker/link/sync/acl_sync.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/link/followed_settings.h"
#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::link {
namespace {

bool IsUpToDate(const MetadataImage& image, uint64_t link, const std::string& name,
                const SourceTopic& source, const ConfigMap& settings) {
  const Topic* topic = image.FindTopic(name);
  return topic != nullptr && image.links().CopyingLinkOf(topic->id) == link &&
         topic->partitions.size() >= source.partitions.size() &&
         MissingSettings(settings, topic->own_configs, topic->configs).empty();
}

absl::Status CheckIsOriginal(const SourceSettings& settings) {
  const auto origin = settings.values.find(kLinkSourceClusterId);
  if (origin == settings.values.end()) return absl::OkStatus();
  return MakeError(v1::POLICY_VIOLATION,
                   "the source has only a read-only copy of it from the cluster ", origin->second,
                   ", which may lack records of this cluster. If that copy should replace the "
                   "topic here, first run 'conclave link promote' at the source");
}

// The source may have become a mirror since the operator has allowed the take-over.
absl::Status CheckTakeOver(const LinkClusters& ends, const std::string& name,
                           const SourceSettings& settings) {
  const MetadataImage& image = ends.local.image();
  const Topic* topic = image.FindTopic(name);
  RETURN_IF_ERROR(CheckIsNoCircle(image, settings));
  const bool takes_over =
      topic != nullptr && image.links().CopyingLinkOf(topic->id) == 0 &&
      std::ranges::count(ends.link.topics_to_take_over(), topic->id.ToBytes()) > 0;
  return takes_over ? CheckIsOriginal(settings) : absl::OkStatus();
}

Future<absl::Status> SyncSomeTopics(const LinkClusters& ends, const SourceMetadata& metadata,
                                    std::vector<std::string> names, TopicOmissions& omissions) {
  CO_ASSIGN_OR_RETURN(
      const auto settings,
      co_await ReadSettings(ends.source, "", SettingsOwner::kTopic, std::move(names)));
  v1::UpdateLinkRequest request;
  request.set_link_id(ends.link.id());
  for (const auto& [name, read] : settings) {
    const absl::Status usable = read.ok() ? CheckTakeOver(ends, name, *read) : read.status();
    const auto followed = usable.ok() ? FollowSettings(read->values) : usable;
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
  CO_RETURN_IF_ERROR(co_await CopyDenialsOfNewTopics(ends, request));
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

Future<absl::StatusOr<TopicOmissions>> SyncTopics(const LinkClusters& ends) {
  const std::shared_ptr<const SourceMetadata> metadata = ends.source.metadata();
  const std::vector<std::string> names = SelectedTopics(ends.local.image(), ends.link, *metadata);
  TopicOmissions omissions;
  for (const std::string& name : ReusedNames(ends.local.image(), ends.link, *metadata))
    omissions.topics[name] =
        "the link has promoted a topic with this name, and never copies that name again. Create a "
        "second link for it, and exclude it with 'conclave link alter --exclude-topics'";
  for (size_t i = 0; i < names.size(); i += kTopicsAtOnce) {
    const auto some = std::span(names).subspan(i, std::min(kTopicsAtOnce, names.size() - i));
    CO_RETURN_IF_ERROR(
        co_await SyncSomeTopics(ends, *metadata, {some.begin(), some.end()}, omissions));
  }
  co_return omissions;
}

Future<absl::Status> CheckAreOriginals(SourceClient& source, std::vector<std::string> names) {
  for (size_t i = 0; i < names.size(); i += kTopicsAtOnce) {
    const auto some = std::span(names).subspan(i, std::min(kTopicsAtOnce, names.size() - i));
    CO_ASSIGN_OR_RETURN(
        const auto settings,
        co_await ReadSettings(source, "", SettingsOwner::kTopic, {some.begin(), some.end()}));
    for (const auto& [name, read] : settings) {
      const absl::Status checked = read.ok() ? CheckIsOriginal(*read) : read.status();
      if (!checked.ok())
        co_return MakeError(ErrorCodeOf(checked), "cannot take over topic ", name, ": ",
                            checked.message());
    }
  }
  co_return absl::OkStatus();
}

absl::Status CheckIsNoCircle(const MetadataImage& image, const SourceSettings& settings) {
  const auto origin = settings.values.find(kLinkSourceClusterId);
  if (origin == settings.values.end() || origin->second != image.cluster_id().ToString())
    return absl::OkStatus();
  return MakeError(v1::POLICY_VIOLATION,
                   "the source copies it from this cluster, so the links would form a circle. "
                   "Exclude the topic, or first run 'conclave link promote' at the source");
}

std::vector<std::string> ReusedNames(const MetadataImage& image, const v1::LinkRecord& link,
                                     const SourceMetadata& source) {
  const NameFilter filter(link.settings());
  const LinkedTopics linked = LinkedTopicsOf(image, link.id());
  std::vector<std::string> names;
  for (const std::string& name : link.promoted_topics()) {
    const bool is_watched = linked.contains(name) &&
                            source.GetTopic(name, linked.at(name).record.source_topic_id()).ok();
    if (!is_watched && source.topics.contains(name) && filter.SelectsTopic(name))
      names.push_back(name);
  }
  return names;
}

}  // namespace conclave::link
