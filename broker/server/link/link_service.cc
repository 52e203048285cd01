#include "broker/server/link/link_service.h"

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/data/config/setting.h"
#include "common/data/config/topic_defaults.h"
#include "common/network/rpc/link_methods.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

LinkService::LinkService(BrokerId self, ClusterId cluster_id, Environment environment)
    : self_(self),
      settings_(environment.settings),
      executor_(environment.executor),
      controllers_(environment.controllers([this]() -> const MetadataImage& { return image_; })),
      peers_(cluster_id, image_, environment.transport, executor_),
      access_(environment.network),
      logins_(std::move(environment.files), access_, caller_),
      requests_(access_, logins_, caller_, executor_, environment.random) {}

template <class Request, class Response, class Handle>
void LinkService::AddMethod(MethodTable& table, const Method<Request, Response>& method,
                            Handle handle) {
  table.Unary(
      method, executor_,
      [this, handle](Request request, const RequestContext& caller, Responder<Response> respond) {
        if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
          return respond(ours);
        is_awake_ = true;
        FollowMetadata();
        if (image_.cluster_id().IsNone())
          return respond(
              MakeError(v1::NOT_READY, "this broker has not received the metadata yet; try again"));
        const TaskHost::Id task =
            tasks_.Post([handle, request = std::move(request), respond]() mutable -> Future<bool> {
              respond(co_await handle(std::move(request)));
              co_return true;
            });
        // A promotion must not happen long after its client has given up.
        const MonotonicTime now = executor_.clock().Now();
        tasks_.Cancel(task, std::min(caller.deadline, now + Duration::Seconds(600)) - now +
                                Duration::Milliseconds(100));
      });
}

void LinkService::AddMethods(MethodTable& table) {
  AddMethod(table, link_methods::kCheckLink, [this](auto request) {
    return requests_.Check(std::move(request), SettingsInEffect());
  });
  AddMethod(table, link_methods::kCreateLink,
            std::bind_front(&LinkRequestHandler::Create, &requests_));
  AddMethod(table, link_methods::kReconnectLink,
            std::bind_front(&LinkRequestHandler::Reconnect, &requests_));
  AddMethod(table, link_methods::kPromoteLink,
            std::bind_front(&LinkRequestHandler::Promote, &requests_));
  AddMethod(table, link_methods::kMoveLinkGroups,
            std::bind_front(&LinkRequestHandler::MoveGroups, &requests_));
  AddMethod(table, link_methods::kVerifyLink,
            std::bind_front(&LinkRequestHandler::Verify, &requests_));
  table.Unary(
      peer_methods::kGetLinkLogin, executor_,
      [this](const v1::GetLinkLoginRequest& request, const RequestContext&,
             Responder<v1::GetLinkLoginResponse> respond) {
        if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
          return respond(ours);
        const v1::LinkLogin* login = logins_.Find(request.login_id());
        if (login == nullptr)
          return respond(MakeError(v1::RESOURCE_NOT_FOUND, "this broker does not have the login"));
        v1::GetLinkLoginResponse response;
        *response.mutable_login() = *login;
        respond(std::move(response));
      });
  table.Unary(
      peer_methods::kFindQuietTimes, executor_,
      [this](const v1::FindQuietTimesRequest& request, const RequestContext&,
             Responder<v1::FindQuietTimesResponse> respond) {
        if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
          return respond(ours);
        const auto sync = syncs_.find(request.link_id());
        if (sync == syncs_.end())
          return respond(MakeError(v1::NOT_READY, "no broker copies the link's offsets yet"));
        respond(sync->second.commits().Answer(request, executor_.clock().Now()));
      });
}

void LinkService::OnMetadata(const MetadataImage& image) {
  {
    const MutexLock lock(mutex_);
    newest_ = image;
  }
  if (!image.links().empty()) is_awake_ = true;
  if (is_awake_) executor_.Post([this] { FollowMetadata(); });
}

Settings LinkService::SettingsInEffect() const {
  Settings settings = settings_;
  // The metadata also has the settings of controllers, which a broker does not know.
  for (const auto& [key, value] : WithDefaults(image_.ConfigsOf(self_), image_.ClusterConfigs()))
    settings.Set(key, value).IgnoreError();
  return settings;
}

void LinkService::FollowMetadata() {
  {
    const MutexLock lock(mutex_);
    if (newest_) image_ = *std::exchange(newest_, std::nullopt);
  }
  if (!image_.cluster_id().IsNone() && !std::exchange(is_ticking_, true))
    executor_.PostAfter(Duration::Milliseconds(10), [this] { Tick(); });
}

void LinkService::Tick() {
  logins_.Tick(executor_.clock().Now());
  const auto first = std::ranges::find_if(image_.brokers(),
                                          [](const auto& entry) { return !entry.second.fenced; });
  const bool is_in_charge = first != image_.brokers().end() && first->first == self_;
  std::erase_if(syncs_, [&](const auto& entry) {
    return !is_in_charge || image_.links().Find(entry.first) == nullptr;
  });
  std::vector<v1::LinkReport> reports;
  for (const v1::LinkRecord* link : image_.links().All()) {
    if (!is_in_charge) break;
    const auto open = [this](const v1::LinkRecord& present) {
      return access_.Open(present, executor_);
    };
    const link::LinkMetadataSync& sync =
        syncs_.try_emplace(link->id(), link->id(), open, caller_, executor_).first->second;
    reports.emplace_back().set_link_id(link->id());
    *reports.back().mutable_sync() = sync.Report();
  }
  is_ticking_ = !image_.links().empty() || !logins_.IsIdle() || tasks_.running() > 0;
  if (is_ticking_) executor_.PostAfter(Duration::Milliseconds(500), [this] { Tick(); });
  const MutexLock lock(mutex_);
  reports_ = std::move(reports);
}

std::vector<v1::LinkReport> LinkService::Report() const {
  const MutexLock lock(mutex_);
  return reports_;
}

}  // namespace conclave::broker
