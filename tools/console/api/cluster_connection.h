#ifndef CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_CONNECTION_H_
#define CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_CONNECTION_H_

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "client/admin/admin_client.h"
#include "client/admin/cluster_caller.h"
#include "client/base/client_runtime.h"
#include "client/config/client_config.h"
#include "common/base/executor/mutex.h"
#include "common/base/random/entropy.h"
#include "common/network/rpc/client.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/metadata.pb.h"
#include "tools/console/api/timestamp_cache.h"

namespace conclave::tools::console {

// Reads have a short timeout, because the web page polls and soon repeats a failed read.
inline constexpr Duration kReadTimeout = Duration::Seconds(4);
inline constexpr Duration kReadAttemptTimeout = Duration::Seconds(2);
inline constexpr Duration kChangeTimeout = Duration::Seconds(20);

// The clients of one user of the console. They send that user's login with every request.
//
// Thread-safe. Every method waits for its result, at most until one of the timeouts above.
class ClusterConnection {
 public:
  using Metadata = std::shared_ptr<const v1::GetMetadataResponse>;
  // Requests or responses by the id of the broker.
  template <class Message>
  using ByBroker = std::map<int32_t, Message>;

  // `config` must have bootstrap addresses.
  explicit ClusterConnection(const client::ClientConfig& config);

  // OK, or the reason why the credentials cannot be used.
  const absl::Status& status() const { return runtime_.status(); }
  // reader() returns the admin client for reads, and changer() returns the admin client for
  // changes, with a longer timeout. Keep the pointer until the client has called its callback.
  std::shared_ptr<client::AdminClient> reader();
  std::shared_ptr<client::AdminClient> changer();
  // Returns the addresses and the login for further clients, which must not outlive this object.
  client::ClientConfig Config();
  TimestampCache& timestamps() { return timestamps_; }
  // Sets the IP address that later requests report to the audit log.
  void SetBrowserAddress(std::string address);

  // Returns the active brokers and these topics, as one broker knows them.
  absl::StatusOr<Metadata> MetadataOf(const std::vector<std::string>& topics);
  // Returns the active brokers and all topics. It fetches them only if the metadata has changed
  // since the last call.
  absl::StatusOr<Metadata> AllMetadata();

  // Asks all active brokers about themselves. An authorization error is cached until the metadata
  // changes, so that a polling web page does not fill the audit log.
  absl::StatusOr<ByBroker<absl::StatusOr<v1::DescribeBrokerResponse>>> DescribeBrokers(
      const v1::GetMetadataResponse& metadata, const v1::DescribeBrokerRequest& request);

  // Calls start(done) on the executor of the clients, and returns the argument of `done`.
  template <class Response, class Start>
  absl::StatusOr<Response> Await(Start start) {
    return runtime_.Await<absl::StatusOr<Response>>(std::move(start));
  }

  // Creates a client, such as a GroupAdmin, calls start(client, done), and returns the argument of
  // `done`. The client lives only for this call, so that its cached state for group or topic names
  // does not accumulate.
  template <class Client, class Response, class Options, class Start>
  absl::StatusOr<Response> AwaitNew(Options options, Start start) {
    options.bootstrap = clients()->addresses;
    std::unique_ptr<Client> client;
    auto response = Await<Response>([&](auto done) {
      client = std::make_unique<Client>(std::move(options), runtime_.transport(),
                                        runtime_.executor(), Random(EntropySeed()));
      start(*client, std::move(done));
    });
    runtime_.Run([&] { client.reset(); });
    return response;
  }

  // Sends each request to its broker, in parallel and without retries. A broker that is not in
  // `metadata` gets an error.
  template <class Request, class Response>
  ByBroker<absl::StatusOr<Response>> CallBrokers(const v1::GetMetadataResponse& metadata,
                                                 const Method<Request, Response>& method,
                                                 const ByBroker<Request>& requests) {
    ByBroker<Buffer> bytes;
    for (const auto& [broker, request] : requests) bytes[broker] = SerializeToBuffer(request);
    ByBroker<absl::StatusOr<Response>> responses;
    for (auto& [broker, answer] : CallWithBytes(metadata, method.name, std::move(bytes))) {
      auto& response = responses[broker];
      ParsingCallback<Response>(
          method.name, [&](auto parsed) { response = std::move(parsed); })(std::move(answer));
    }
    return responses;
  }

 private:
  // The admin clients that share one list of bootstrap addresses.
  struct Clients {
    Clients(std::vector<std::string> known_addresses, client::ClientRuntime& runtime);

    const std::vector<std::string> addresses;
    client::AdminClient reader;
    client::AdminClient changer;
    client::ClusterCaller caller;
  };

  absl::StatusOr<Metadata> AskForMetadata(v1::GetMetadataRequest request);
  ByBroker<absl::StatusOr<Buffer>> CallWithBytes(const v1::GetMetadataResponse& metadata,
                                                 const char* method, ByBroker<Buffer> requests);
  // Replaces the clients if the active brokers have changed.
  void LearnBrokers(const v1::GetMetadataResponse& metadata);
  std::shared_ptr<Clients> clients();

  client::ClientConfig WithBrowserAddress(client::ClientConfig config);

  // The threads of `runtime_` read `browser_address_`, so the address and its mutex must be
  // destroyed after `runtime_`.
  Mutex address_mutex_;
  std::string browser_address_ ABSL_GUARDED_BY(address_mutex_);
  const client::ClientConfig config_;
  client::ClientRuntime runtime_;
  TimestampCache timestamps_;

  Mutex mutex_;
  Metadata all_topics_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<Clients> clients_ ABSL_GUARDED_BY(mutex_);
  absl::Status denial_ ABSL_GUARDED_BY(mutex_);
  std::string version_of_denial_ ABSL_GUARDED_BY(mutex_);
};

// Returns a text that changes whenever the metadata changes, including the permissions.
std::string VersionOf(const v1::GetMetadataResponse& metadata);

// Returns the same request for each active broker.
template <class Request>
ClusterConnection::ByBroker<Request> ForAllBrokers(const v1::GetMetadataResponse& metadata,
                                                   const Request& request) {
  ClusterConnection::ByBroker<Request> requests;
  for (const v1::BrokerEndpoint& broker : metadata.brokers())
    requests[broker.broker_id()] = request;
  return requests;
}

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_CONNECTION_H_
