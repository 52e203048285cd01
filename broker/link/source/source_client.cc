#include "broker/link/source/source_client.h"

#include <algorithm>
#include <deque>

#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/data/kafka/messages/metadata.h"
#include "glog/logging.h"

namespace conclave::link {

SourceClient::SourceClient(const v1::LinkRecord& link, v1::LinkLogin login, SourceNetwork& network,
                           Executor& executor)
    : bootstrap_(link.bootstrap().begin(), link.bootstrap().end()),
      cluster_id_(link.source_cluster_id()),
      login_id_(link.login_id()),
      login_(std::move(login)),
      network_(network),
      executor_(executor) {
  CHECK(!bootstrap_.empty());
  last_endpoint_ = bootstrap_.front();
}

bool SourceClient::Serves(const v1::LinkRecord& link) const {
  return link.login_id() == login_id_ && std::ranges::equal(link.bootstrap(), bootstrap_);
}

std::unique_ptr<SourceConnection> SourceClient::NewConnection(const std::string& endpoint) const {
  return std::make_unique<SourceConnection>(network_, endpoint, login_, executor_);
}

std::shared_ptr<SourceConnection> SourceClient::ConnectionTo(const std::string& endpoint) {
  std::shared_ptr<SourceConnection>& connection = connections_[endpoint];
  if (connection == nullptr) connection = NewConnection(endpoint);
  return connection;
}

std::vector<std::string> SourceClient::Endpoints() const {
  std::vector<std::string> endpoints;
  for (const auto& [id, endpoint] : metadata_->brokers) endpoints.push_back(endpoint);
  if (!endpoints.empty())
    std::ranges::rotate(endpoints,
                        endpoints.begin() + static_cast<ptrdiff_t>(turn_ % endpoints.size()));
  for (const std::string& endpoint : bootstrap_) {
    if (std::ranges::count(endpoints, endpoint) == 0) endpoints.push_back(endpoint);
  }
  std::ranges::stable_partition(
      endpoints, [this](const std::string& each) { return !avoided_until_.contains(each); });
  return endpoints;
}

Future<absl::StatusOr<SourceMetadata>> SourceClient::Ask(std::string endpoint) {
  kafka::MetadataRequest request;
  request.topics = std::nullopt;
  request.allow_auto_topic_creation = false;
  CO_ASSIGN_OR_RETURN(const auto response, co_await Call(endpoint, std::move(request), 9, 12));
  CO_ASSIGN_OR_RETURN(SourceMetadata metadata, SourceMetadata::From(response));
  if (cluster_id_.empty() || metadata.cluster_id == cluster_id_) co_return metadata;
  co_return MakeError(
      v1::INVALID_CONFIG, endpoint, " belongs to cluster ", metadata.cluster_id,
      ", but the source of the link is cluster ", cluster_id_,
      ". Correct the address with 'conclave link alter --from', or create a new link");
}

Future<absl::Status> SourceClient::AskAny() {
  ++turn_;
  refreshed_at_ = executor_.clock().Now();
  std::erase_if(avoided_until_, [this](const auto& entry) { return entry.second < refreshed_at_; });
  const std::vector<std::string> endpoints = Endpoints();
  std::erase_if(connections_,
                [&](const auto& entry) { return std::ranges::count(endpoints, entry.first) == 0; });
  absl::Status failure;
  for (const std::string& endpoint : endpoints) {
    absl::StatusOr<SourceMetadata> metadata = co_await Ask(endpoint);
    if (metadata.ok()) {
      metadata_ = std::make_shared<SourceMetadata>(*std::move(metadata));
      last_endpoint_ = endpoint;
      avoided_until_.erase(endpoint);
      co_return absl::OkStatus();
    }
    failure.Update(metadata.status());
    avoided_until_[endpoint] = executor_.clock().Now() + kRequestTimeout * 6;
    if (executor_.clock().Now() - refreshed_at_ >= kRequestTimeout * 2) break;
  }
  co_return failure;
}

Future<bool> SourceClient::ServeRefreshes() {
  while (!waiting_.empty()) {
    const auto served = std::exchange(waiting_, {});
    const absl::Status result = co_await AskAny();
    // A caller may destroy this object, so the callers continue in another task.
    executor_.Post([served, result] {
      for (const auto& promise : served) promise.Set(result);
    });
    // The pause grows with the number of topics, because so does the cost for the source.
    co_await Delay(executor_, Duration::Milliseconds(
                                  50 + static_cast<int64_t>(metadata_->topics.size() / 10)));
  }
  co_return true;
}

Future<absl::Status> SourceClient::Refresh() {
  executor_.CheckCurrent();
  Future<absl::Status> refreshed = waiting_.emplace_back().future();
  if (!refreshes_ || refreshes_->is_ready()) refreshes_.emplace(ServeRefreshes());
  return refreshed;
}

void SourceClient::RefreshIfOld() {
  // If the refresh fails, the old metadata stays. The requests that use it report their own errors.
  if (waiting_.empty() && executor_.clock().Now() - refreshed_at_ > Duration::Seconds(15))
    static_cast<void>(Refresh());
}

Future<absl::Status> SourceClient::RefreshFromAll() {
  CO_RETURN_IF_ERROR(co_await Refresh());
  SourceMetadata merged = *metadata_;
  // Each answer can be large, so only a few are in memory at once.
  constexpr size_t kViewsAtOnce = 4;
  std::deque<Future<absl::StatusOr<SourceMetadata>>> views;
  for (auto brokers = merged.brokers; !brokers.empty() || !views.empty(); views.pop_front()) {
    while (!brokers.empty() && views.size() < kViewsAtOnce)
      views.push_back(Ask(brokers.extract(brokers.begin()).mapped()));
    CO_ASSIGN_OR_RETURN(const SourceMetadata other, co_await views.front());
    merged.Merge(other);
    if (merged.brokers.size() > 2 * other.brokers.size() + 10 ||
        merged.topics.size() > other.topics.size() + 1000)
      co_return MakeError(v1::NOT_READY,
                          "the brokers of the source report very different metadata");
  }
  metadata_ = std::make_shared<SourceMetadata>(std::move(merged));
  co_return absl::OkStatus();
}

}  // namespace conclave::link
