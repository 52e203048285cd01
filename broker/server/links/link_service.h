#ifndef CONCLAVE_BROKER_SERVER_LINKS_LINK_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_LINKS_LINK_SERVICE_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/link/connection/source_network.h"
#include "broker/link/sync/link_sync.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/links/link_caller.h"
#include "broker/server/links/link_requests.h"
#include "broker/server/links/login_files.h"
#include "broker/server/links/login_store.h"
#include "broker/server/links/source_access.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/executor/task_host.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::broker {

// Runs the work of a broker for links that belongs to no partition: the requests of operators, the
// logins, and on one broker of the cluster a LinkSync for each link.
//
// Thread-safe. The references must outlive it. Destroy it after all executors have stopped.
class LinkService {
 public:
  struct Environment {
    Executor& executor;
    Transport& transport;
    link::SourceNetwork* network;
    LoginFiles files;
    Random random;
    // Returns a caller for the active controller, with responses on `executor`. The argument
    // returns the metadata of this object.
    std::function<std::unique_ptr<FailoverCaller>(std::function<const MetadataImage&()>)>
        controllers;
  };

  // Blocks while it reads the logins.
  LinkService(BrokerId self, ClusterId cluster_id, Environment environment);

  SourceAccess& access() { return access_; }
  void AddMethods(MethodTable& table);
  // Call this only with metadata that is at least as new as the broker's registration.
  // `creates_topics` is the broker's setting `auto.create.topics.enable`.
  void OnMetadata(const MetadataImage& image, bool creates_topics);
  // Returns what the rounds of this broker had found at most half a second ago.
  std::vector<v1::LinkReport> Report() const;

 private:
  // Adds a method whose handler is a coroutine.
  template <class Request, class Response, class Handle>
  void AddMethod(MethodTable& table, const Method<Request, Response>& method, Handle handle);
  void FollowMetadata();
  void Tick();

  const BrokerId self_;
  Executor& executor_;
  MetadataImage image_;
  const std::unique_ptr<FailoverCaller> controllers_;
  PeerCaller peers_;
  LinkCaller caller_{self_, peers_, *controllers_};
  SourceAccess access_;
  LoginStore logins_;
  LinkRequests requests_;
  std::map<uint64_t, link::LinkSync> syncs_;
  bool is_ticking_ = false;
  // A broker without links wakes `executor_` for no change of the metadata.
  std::atomic<bool> is_awake_ = !logins_.IsIdle();
  std::atomic<bool> creates_topics_ = false;
  TaskHost tasks_{executor_};

  mutable Mutex mutex_;
  std::optional<MetadataImage> newest_ ABSL_GUARDED_BY(mutex_);
  std::vector<v1::LinkReport> reports_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINKS_LINK_SERVICE_H_
