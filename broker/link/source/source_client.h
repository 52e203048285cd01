#ifndef CONCLAVE_BROKER_LINK_SOURCE_SOURCE_CLIENT_H_
#define CONCLAVE_BROKER_LINK_SOURCE_SOURCE_CLIENT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/connection/source_connection.h"
#include "broker/link/connection/source_network.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// A Kafka client for the source of one link. It knows the source's metadata, and has a connection
// to each broker for requests that the broker answers at once.
//
// Not thread-safe; use it on its executor. It must outlive its futures.
class SourceClient {
 public:
  static constexpr Duration kRequestTimeout = Duration::Seconds(10);

  // `link` has the addresses, and the expected cluster id unless the link is new.
  SourceClient(const v1::LinkRecord& link, v1::LinkLogin login, SourceNetwork& network,
               Executor& executor);

  Executor& executor() const { return executor_; }
  // Returns the principal of the link at the source. Its name is empty unless the link uses SASL.
  std::string principal() const { return "User:" + login_.user(); }
  // Returns true if this client can be reused for `link`, because the addresses and the credentials
  // are unchanged.
  bool Serves(const v1::LinkRecord& link) const;
  // Returns the cached metadata of the source cluster. It has no brokers before the first
  // successful refresh.
  std::shared_ptr<const SourceMetadata> metadata() const { return metadata_; }

  // Asks the next broker for the metadata. Callers that wait together share one request. Returns
  // INVALID_CONFIG if the broker belongs to another cluster.
  Future<absl::Status> Refresh();
  // Refreshes the metadata from all brokers, because a single one may have missed an election.
  Future<absl::Status> RefreshFromAll();
  // Starts a refresh if the last one began more than 15 seconds ago.
  void RefreshIfOld();

  // Sends a request to the source broker at `endpoint`; see SourceConnection::Call(). An empty
  // `endpoint` means the broker of the last metadata refresh.
  template <class Request>
  Future<absl::StatusOr<typename Request::Response>> Call(std::string endpoint, Request request,
                                                          int16_t min_version,
                                                          int16_t max_version) {
    const std::shared_ptr<SourceConnection> connection =
        ConnectionTo(endpoint.empty() ? last_endpoint_ : endpoint);
    co_return co_await connection->Call(std::move(request), min_version, max_version,
                                        kRequestTimeout);
  }
  // Returns a separate connection, for long polls.
  std::unique_ptr<SourceConnection> NewConnection(const std::string& endpoint) const;

 private:
  std::shared_ptr<SourceConnection> ConnectionTo(const std::string& endpoint);
  std::vector<std::string> Endpoints() const;
  Future<absl::StatusOr<SourceMetadata>> Ask(std::string endpoint);
  Future<absl::Status> AskAny();
  Future<bool> ServeRefreshes();

  const std::vector<std::string> bootstrap_;
  const std::string cluster_id_;
  const uint64_t login_id_;
  const v1::LinkLogin login_;
  SourceNetwork& network_;
  Executor& executor_;
  std::shared_ptr<const SourceMetadata> metadata_ = std::make_shared<SourceMetadata>();
  std::map<std::string, std::shared_ptr<SourceConnection>> connections_;
  // For each broker that has failed, the time until which metadata refreshes try it last.
  std::map<std::string, MonotonicTime> avoided_until_;
  std::string last_endpoint_;
  size_t turn_ = 0;
  MonotonicTime refreshed_at_;
  std::vector<Future<absl::Status>::Promise> waiting_;
  std::optional<Future<bool>> refreshes_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_SOURCE_CLIENT_H_
