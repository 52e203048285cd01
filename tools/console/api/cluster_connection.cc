#include "tools/console/api/cluster_connection.h"

#include <algorithm>
#include <future>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::tools::console {

std::string VersionOf(const v1::GetMetadataResponse& metadata) {
  return absl::StrCat(absl::BytesToHexString(metadata.cluster_id()), "-",
                      metadata.metadata_index());
}

ClusterConnection::Clients::Clients(std::vector<std::string> known_addresses,
                                    client::ClientRuntime& runtime)
    : addresses(std::move(known_addresses)),
      reader({addresses, kReadTimeout, kReadAttemptTimeout}, runtime.transport(),
             runtime.executor(), Random(EntropySeed())),
      changer({.bootstrap = addresses, .timeout = kChangeTimeout}, runtime.transport(),
              runtime.executor(), Random(EntropySeed())),
      caller({addresses, kReadTimeout, kReadAttemptTimeout}, runtime.transport(),
             runtime.executor()) {}

ClusterConnection::ClusterConnection(const client::ClientConfig& config)
    : config_(WithBrowserAddress(config)),
      runtime_(config_),
      clients_(std::make_shared<Clients>(config.bootstrap, runtime_)) {}

client::ClientConfig ClusterConnection::WithBrowserAddress(client::ClientConfig config) {
  config.forwarded_for = [this] {
    const MutexLock lock(address_mutex_);
    return browser_address_;
  };
  return config;
}

client::ClientConfig ClusterConnection::Config() {
  client::ClientConfig config = config_;
  config.bootstrap = clients()->addresses;
  return config;
}

void ClusterConnection::SetBrowserAddress(std::string address) {
  const MutexLock lock(address_mutex_);
  browser_address_ = std::move(address);
}

std::shared_ptr<ClusterConnection::Clients> ClusterConnection::clients() {
  const MutexLock lock(mutex_);
  return clients_;
}

std::shared_ptr<client::AdminClient> ClusterConnection::reader() {
  const auto all = clients();
  return {all, &all->reader};
}

std::shared_ptr<client::AdminClient> ClusterConnection::changer() {
  const auto all = clients();
  return {all, &all->changer};
}

absl::StatusOr<ClusterConnection::Metadata> ClusterConnection::AskForMetadata(
    v1::GetMetadataRequest request) {
  ASSIGN_OR_RETURN(auto metadata, Await<v1::GetMetadataResponse>([&](auto done) {
                     clients()->caller.Call<v1::GetMetadataRequest, v1::GetMetadataResponse>(
                         metadata_methods::kGetMetadata, std::move(request), Repeatable::kYes,
                         runtime_.executor().clock().Now() + kReadTimeout, std::move(done));
                   }));
  LearnBrokers(metadata);
  return std::make_shared<const v1::GetMetadataResponse>(std::move(metadata));
}

absl::StatusOr<ClusterConnection::Metadata> ClusterConnection::MetadataOf(
    const std::vector<std::string>& topics) {
  v1::GetMetadataRequest request;
  request.mutable_topics()->Add(topics.begin(), topics.end());
  return AskForMetadata(std::move(request));
}

absl::StatusOr<ClusterConnection::Metadata> ClusterConnection::AllMetadata() {
  // This request also proves that the login is still valid.
  ASSIGN_OR_RETURN(const Metadata present, MetadataOf({}));
  MutexLock lock(mutex_);
  if (all_topics_ != nullptr && VersionOf(*all_topics_) == VersionOf(*present)) return all_topics_;
  lock.Unlock();
  v1::GetMetadataRequest request;
  request.set_all_topics(true);
  const auto all = AskForMetadata(std::move(request));
  lock.Lock();
  if (all.ok()) all_topics_ = *all;
  return all;
}

absl::StatusOr<ClusterConnection::ByBroker<absl::StatusOr<v1::DescribeBrokerResponse>>>
ClusterConnection::DescribeBrokers(const v1::GetMetadataResponse& metadata,
                                   const v1::DescribeBrokerRequest& request) {
  {
    const MutexLock lock(mutex_);
    if (version_of_denial_ == VersionOf(metadata)) return denial_;
  }
  auto answers =
      CallBrokers(metadata, admin_methods::kDescribeBroker, ForAllBrokers(metadata, request));
  for (const auto& [broker, answer] : answers) {
    if (ErrorCodeOf(answer.status()) != v1::CLUSTER_AUTHORIZATION_FAILED) continue;
    const MutexLock lock(mutex_);
    version_of_denial_ = VersionOf(metadata);
    return denial_ = answer.status();
  }
  return answers;
}

ClusterConnection::ByBroker<absl::StatusOr<Buffer>> ClusterConnection::CallWithBytes(
    const v1::GetMetadataResponse& metadata, const char* method, ByBroker<Buffer> requests) {
  const CallOptions options = {.deadline = runtime_.executor().clock().Now() + kReadAttemptTimeout};
  ByBroker<std::future<absl::StatusOr<Buffer>>> pending;
  for (const v1::BrokerEndpoint& broker : metadata.brokers()) {
    const auto request = requests.find(broker.broker_id());
    if (request == requests.end()) continue;
    std::promise<absl::StatusOr<Buffer>> answer;
    pending[broker.broker_id()] = answer.get_future();
    runtime_.transport().Call(broker.endpoint(), method, request->second, options,
                              runtime_.executor(),
                              [answer = std::move(answer)](absl::StatusOr<Buffer> bytes) mutable {
                                answer.set_value(std::move(bytes));
                              });
  }
  ByBroker<absl::StatusOr<Buffer>> answers;
  for (const auto& [broker, request] : requests) {
    if (pending.contains(broker)) {
      answers[broker] = pending[broker].get();
    } else {
      answers[broker] = MakeError(
          v1::LEADER_NOT_AVAILABLE,
          "the partition has no leader now; see the findings of 'conclave cluster health'");
    }
  }
  return answers;
}

void ClusterConnection::LearnBrokers(const v1::GetMetadataResponse& metadata) {
  // The active brokers come first, so that a new client does not wait for one that hangs.
  std::vector<std::string> addresses;
  for (const v1::BrokerEndpoint& broker : metadata.brokers())
    addresses.push_back(broker.endpoint());
  for (const std::string& address : runtime_.bootstrap()) {
    if (std::ranges::count(addresses, address) == 0) addresses.push_back(address);
  }
  const MutexLock lock(mutex_);
  if (addresses != clients_->addresses)
    clients_ = std::make_shared<Clients>(std::move(addresses), runtime_);
}

}  // namespace conclave::tools::console
