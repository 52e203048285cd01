#include "broker/server/link/link_request_handler.h"

#include <utility>

#include "broker/link/connection/login_check.h"
#include "broker/link/promotion/link_preflight_check.h"
#include "broker/link/promotion/mirror_promotion.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/setting.h"
#include "common/data/link/link_checks.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::broker {

Future<absl::StatusOr<v1::LinkRecord>> LinkRequestHandler::FindLink(const std::string& name) {
  // Another broker may just have created the link.
  if (caller_.image().links().Find(name) == nullptr)
    co_await Delay(executor_, Duration::Milliseconds(500));
  CO_ASSIGN_OR_RETURN(const v1::LinkRecord* const link, caller_.image().links().Get(name));
  co_return *link;
}

Future<SourceClientFactory::Opened> LinkRequestHandler::Connect(v1::LinkRecord& link,
                                                                const v1::LinkSource& source) {
  *link.mutable_bootstrap() = source.bootstrap();
  CO_RETURN_IF_ERROR(CheckBootstrap(link));
  CO_RETURN_IF_ERROR(CheckLinkSettings(link.settings()));
  CO_RETURN_IF_ERROR(link::CheckLogin(source.login()));
  CO_ASSIGN_OR_RETURN(auto cluster, access_.OpenWith(link, source.login(), executor_));
  const absl::Status refreshed = co_await cluster->Refresh();
  // The client must not take an error of the source for one of this cluster.
  if (!refreshed.ok()) co_return MakeError(v1::INVALID_CONFIG, std::string(refreshed.message()));
  co_return std::move(cluster);
}

Future<absl::Status> LinkRequestHandler::StoreLogin(v1::LinkRecord& link,
                                                    const v1::LinkLogin& login) {
  link.set_login_id(login.ByteSizeLong() == 0 ? 0 : NewId());
  if (link.login_id() == 0) co_return absl::OkStatus();
  co_return co_await logins_.Add(link.login_id(), login);
}

Future<absl::StatusOr<v1::CheckLinkResponse>> LinkRequestHandler::Check(
    v1::CheckLinkRequest request, Settings own) {
  v1::LinkRecord link;
  *link.mutable_settings() = request.settings();
  CO_ASSIGN_OR_RETURN(const auto source, co_await Connect(link, request.source()));
  link::LinkPreflightCheck check(*source, caller_.image(), link, own);
  co_return co_await check.Run();
}

Future<absl::StatusOr<v1::CreateLinkResponse>> LinkRequestHandler::Create(
    v1::CreateLinkRequest request) {
  v1::UpdateLinkRequest update;
  update.set_link_id(NewId());
  v1::LinkRecord& link = *update.mutable_created();
  link.set_id(update.link_id());
  link.set_name(request.name());
  *link.mutable_settings() = request.settings();
  CO_ASSIGN_OR_RETURN(const auto source, co_await Connect(link, request.source()));
  link.set_source_cluster_id(source->metadata()->cluster_id);
  CO_RETURN_IF_ERROR(CheckNewLink(caller_.image(), link));
  v1::CreateLinkResponse response;
  response.set_source_cluster_id(link.source_cluster_id());
  for (const std::string& name : link::SelectedTopics(caller_.image(), link, *source->metadata())) {
    const Topic* existing = caller_.image().FindTopic(name);
    *(existing == nullptr ? response.add_new_topics() : response.add_existing_topics()) = name;
    if (existing == nullptr || !request.takes_over()) continue;
    // Otherwise this link would take the topic over as soon as the other link has promoted it.
    if (const auto* other =
            caller_.image().links().Find(caller_.image().links().CopyingLinkOf(existing->id)))
      co_return MakeError(v1::POLICY_VIOLATION, "cannot take over topic ", name,
                          ", because the link \"", other->name(),
                          "\" copies it. Delete that link, or use --exclude-topics");
    link.add_topics_to_take_over(existing->id.ToBytes());
  }
  if (request.takes_over()) {
    // The earlier check could not refuse a take-over, because the topics were not known yet.
    CO_RETURN_IF_ERROR(CheckNewLink(caller_.image(), link));
    const auto& names = response.existing_topics();
    const absl::Status checked =
        co_await link::CheckAreOriginals(*source, {names.begin(), names.end()});
    if (!checked.ok()) co_return MakeError(v1::INVALID_CONFIG, std::string(checked.message()));
  }
  if (request.validate_only()) co_return response;
  CO_RETURN_IF_ERROR(co_await StoreLogin(link, request.source().login()));
  CO_RETURN_IF_ERROR((co_await caller_.Update(update)).status());
  // The status should show the topics when the operator asks for it next.
  const auto expected =
      static_cast<size_t>(response.new_topics_size() + link.topics_to_take_over_size());
  if (!link.settings().is_paused())
    co_await caller_.AwaitMetadata([&](const MetadataImage& image) {
      return image.links().TopicsOf(link.id()).size() >= expected;
    });
  co_return response;
}

Future<absl::StatusOr<v1::ReconnectLinkResponse>> LinkRequestHandler::Reconnect(
    v1::ReconnectLinkRequest request) {
  v1::UpdateLinkRequest update;
  v1::LinkRecord& link = *update.mutable_reconnected();
  CO_ASSIGN_OR_RETURN(link, co_await FindLink(request.name()));
  update.set_link_id(link.id());
  CO_RETURN_IF_ERROR((co_await Connect(link, request.source())).status());
  CO_RETURN_IF_ERROR(co_await StoreLogin(link, request.source().login()));
  CO_RETURN_IF_ERROR((co_await caller_.Update(update)).status());
  co_return v1::ReconnectLinkResponse();
}

Future<absl::StatusOr<v1::PromoteLinkResponse>> LinkRequestHandler::Promote(
    v1::PromoteLinkRequest request) {
  CO_ASSIGN_OR_RETURN(const v1::LinkRecord link, co_await FindLink(request.name()));
  link::MirrorPromotion promotion(link, access_.Open(link, executor_), caller_, executor_);
  co_return co_await promotion.Promote(std::move(request));
}

Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> LinkRequestHandler::MoveGroups(
    v1::MoveLinkGroupsRequest request) {
  CO_ASSIGN_OR_RETURN(const v1::LinkRecord link, co_await FindLink(request.name()));
  link::MirrorPromotion promotion(link, access_.Open(link, executor_), caller_, executor_);
  co_return co_await promotion.MoveGroups(std::move(request));
}

Future<absl::StatusOr<v1::VerifyLinkResponse>> LinkRequestHandler::Verify(
    v1::VerifyLinkRequest request) {
  CO_ASSIGN_OR_RETURN(const v1::LinkRecord link, co_await FindLink(request.name()));
  CO_ASSIGN_OR_RETURN(const auto topics,
                      FindLinkedTopics(caller_.image(), link, {request.topic()}));
  const PartitionId id{topics.front(), PartitionIndex(request.partition())};
  if (caller_.image().FindPartition(id) == nullptr)
    co_return MakeError(v1::INVALID_REQUEST, "topic ", request.topic(), " has no partition ",
                        request.partition());
  co_return co_await caller_.Verify(id, std::move(request));
}

}  // namespace conclave::broker
