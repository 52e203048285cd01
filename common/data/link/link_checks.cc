#include "common/data/link/link_checks.h"

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "common/data/feature/release.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/topic.h"
#include "common/data/metadata/topic_name.h"

namespace conclave {

absl::Status CheckLinkSettings(const v1::LinkSettings& settings) {
  if (!v1::LinkAcls_IsValid(settings.acls()))
    return MakeError(v1::INVALID_REQUEST, "the choice of ACLs must be exact, wildcards or none");
  if (settings.cut().ByteSizeLong() > (32 << 10))
    return MakeError(v1::INVALID_REQUEST,
                     "the names that the cut excludes may have at most 32 KiB");
  return NameFilter(settings).Check();
}

absl::Status CheckBootstrap(const v1::LinkRecord& link) {
  if (link.bootstrap().empty() || link.bootstrap_size() > 100)
    return MakeError(v1::INVALID_REQUEST, "name 1 to 100 addresses (host:port) of the source");
  for (const std::string& address : link.bootstrap())
    RETURN_IF_ERROR(ParseEndpoint(address).status());
  return absl::OkStatus();
}

absl::Status CheckNewLink(const MetadataImage& image, const v1::LinkRecord& link) {
  constexpr size_t kMaxLinks = 20;
  if (image.feature_level() < kLinkLevel) {
    return MakeError(v1::UNSUPPORTED_VERSION, "a link needs feature level ", kLinkLevel,
                     ", but the cluster has level ", image.feature_level(),
                     ". Upgrade all nodes, and run 'conclave cluster upgrade'");
  }
  if (!CheckTopicName(link.name()).ok()) {
    return MakeError(v1::INVALID_REQUEST,
                     "the name of a link must have 1 to 249 letters, digits, '.', '_' or '-'");
  }
  if (image.links().Find(link.name()) != nullptr) {
    return MakeError(
        v1::DUPLICATE_RESOURCE, "link \"", link.name(),
        "\" exists already; change it with 'conclave link alter', or choose another name");
  }
  if (image.links().All().size() >= kMaxLinks) {
    return MakeError(v1::POLICY_VIOLATION, "a cluster can have at most ", kMaxLinks,
                     " links; delete one first");
  }
  if (link.source_cluster_id() == image.cluster_id().ToString()) {
    return MakeError(v1::INVALID_CONFIG,
                     "the source is this cluster itself. Run the command against the cluster that "
                     "should get the copy");
  }
  if (image.bucket().record().is_rehearsal() && !link.topics_to_take_over().empty()) {
    return MakeError(v1::POLICY_VIOLATION,
                     "a link cannot take over topics here, because this cluster only rehearses a "
                     "restore. Their old records are in the bucket of another cluster, which may "
                     "delete them. Create the link in a new cluster, without --take-over");
  }
  RETURN_IF_ERROR(CheckBootstrap(link));
  return CheckLinkSettings(link.settings());
}

absl::StatusOr<std::vector<TopicId>> FindLinkedTopics(const MetadataImage& image,
                                                      const v1::LinkRecord& link,
                                                      const std::set<std::string>& names) {
  if (names.empty()) return image.links().TopicsOf(link.id());
  std::vector<TopicId> topics;
  for (const std::string& name : names) {
    const Topic* topic = image.FindTopic(name);
    const v1::LinkedTopicRecord* linked =
        topic == nullptr ? nullptr : image.links().FindTopic(topic->id);
    if (linked == nullptr || linked->link_id() != link.id()) {
      return MakeError(v1::RESOURCE_NOT_FOUND, "link \"", link.name(), "\" has no topic \"", name,
                       "\"; 'conclave link describe ", link.name(), "' lists its topics");
    }
    topics.push_back(topic->id);
  }
  return topics;
}

}  // namespace conclave
