#include "controller/link/link_changes.h"

#include <cstdint>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/link_checks.h"
#include "common/data/metadata/link_state.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "controller/core/base/batch_builder.h"
#include "controller/link/copied_acls.h"
#include "controller/link/copied_group_settings.h"
#include "controller/link/copy_changes.h"
#include "controller/link/linked_topics.h"

namespace conclave::controller {
namespace {

template <class Response>
Change<Response> StoreLink(const v1::LinkRecord& link, Now now) {
  BatchBuilder builder(now.wall);
  v1::MetadataRecord record;
  *record.mutable_link() = link;
  builder.Add(std::move(record));
  return {builder.Take(), {}};
}

v1::CopyState StateOfRepair(v1::CopyState stopped) {
  if (stopped == v1::COPY_STATE_OVERTAKEN) return v1::COPY_STATE_SKIPPING;
  return stopped == v1::COPY_STATE_DIVERGED ? v1::COPY_STATE_ALIGNING : v1::COPY_STATE_RESTARTING;
}

}  // namespace

absl::StatusOr<Change<v1::AlterLinkResponse>> AlterLink(const MetadataImage& image,
                                                        const v1::AlterLinkRequest& request,
                                                        Now now) {
  ASSIGN_OR_RETURN(const v1::LinkRecord* const present, image.links().Get(request.name()));
  v1::LinkRecord link = *present;
  if (request.settings().has_cut()) link.mutable_settings()->clear_cut();
  link.mutable_settings()->MergeFrom(request.settings());
  RETURN_IF_ERROR(CheckLinkSettings(link.settings()));
  // An operator who changes the selection expects further topics.
  if (request.settings().has_topics() || request.settings().has_excluded_topics())
    link.set_is_finished(false);
  return StoreLink<v1::AlterLinkResponse>(link, now);
}

absl::StatusOr<Change<v1::RepairLinkResponse>> RepairLink(const MetadataImage& image,
                                                          const v1::RepairLinkRequest& request,
                                                          Now now) {
  ASSIGN_OR_RETURN(const v1::LinkRecord* const link, image.links().Get(request.name()));
  ASSIGN_OR_RETURN(
      const auto topics,
      FindLinkedTopics(image, *link, {request.topics().begin(), request.topics().end()}));
  BatchBuilder builder(now.wall);
  v1::RepairLinkResponse response;
  for (const TopicId topic : topics) {
    if (image.links().CopyingLinkOf(topic) == 0) continue;
    for (int32_t i = 0;
         i < static_cast<int32_t>(image.FindTopicIncludingDeleted(topic)->partitions.size()); ++i) {
      v1::MetadataRecord record;
      v1::LinkedPartitionRecord& copy = *record.mutable_linked_partition() =
          image.links().CopyOf({topic, PartitionIndex(i)});
      if (!IsStopped(copy.state())) continue;
      copy.set_state(StateOfRepair(copy.state()));
      copy.set_version(copy.version() + 1);
      copy.clear_problem();
      builder.Add(std::move(record));
      response.set_partitions(response.partitions() + 1);
    }
  }
  return Change<v1::RepairLinkResponse>{builder.Take(), response};
}

absl::StatusOr<Change<v1::DeleteLinkResponse>> DeleteLink(const MetadataImage& image,
                                                          const v1::DeleteLinkRequest& request,
                                                          Now now) {
  ASSIGN_OR_RETURN(const v1::LinkRecord* const present, image.links().Get(request.name()));
  for (const TopicId topic : image.links().TopicsOf(present->id())) {
    if (request.allow_loss() || image.links().CopyingLinkOf(topic) == 0) continue;
    return WithCause(
        MakeError(v1::POLICY_VIOLATION, "link \"", request.name(),
                  "\" still copies topics such as ", image.FindTopicIncludingDeleted(topic)->name,
                  ". Without the link, they accept producers, but may lack records of "
                  "the source. To finish a move, first run 'conclave link promote ",
                  request.name(), "'"),
        v1::Error::LOSS_NOT_ALLOWED);
  }
  v1::LinkRecord link = *present;
  link.set_removed(true);
  return StoreLink<v1::DeleteLinkResponse>(link, now);
}

absl::StatusOr<Change<v1::UpdateLinkResponse>> UpdateLink(const MetadataImage& image,
                                                          const ReplicaReports& reports,
                                                          const v1::UpdateLinkRequest& request,
                                                          Now now) {
  const v1::LinkRecord* link = image.links().Find(request.link_id());
  if (request.has_created()) {
    // The broker repeats a request whose answer was lost.
    if (link != nullptr) return Change<v1::UpdateLinkResponse>();
    if (request.link_id() == 0 || request.link_id() != request.created().id())
      return MakeError(v1::INVALID_REQUEST, "the id of the new link is invalid");
    RETURN_IF_ERROR(CheckNewLink(image, request.created()));
    return StoreLink<v1::UpdateLinkResponse>(request.created(), now);
  }
  if (link == nullptr) return MakeError(v1::RESOURCE_NOT_FOUND, "the link has been deleted");
  if (request.has_reconnected()) {
    RETURN_IF_ERROR(CheckBootstrap(request.reconnected()));
    v1::LinkRecord changed = *link;
    *changed.mutable_bootstrap() = request.reconnected().bootstrap();
    changed.set_login_id(request.reconnected().login_id());
    return StoreLink<v1::UpdateLinkResponse>(changed, now);
  }
  if (request.has_promotion()) return PromoteTopics(image, *link, request.promotion(), now);
  if (link->settings().is_paused()) return MakeError(v1::POLICY_VIOLATION, "the link is paused");
  if (!request.topics().empty()) return FollowTopics(image, reports, *link, request, now);
  if (!request.resources().empty()) return ReplaceCopiedAcls(image, *link, request, now);
  if (!request.groups().empty()) return CopyGroupSettings(image, *link, request, now);
  return ChangeCopies(image, request, now);
}

}  // namespace conclave::controller
