#ifndef CONCLAVE_BROKER_SERVER_BROKER_NODE_H_
#define CONCLAVE_BROKER_SERVER_BROKER_NODE_H_

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/connection/source_network.h"
#include "broker/listener/advertised_addresses.h"
#include "broker/server/broker_admin_service.h"
#include "broker/server/broker_readiness.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/controller_session.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/link/link_login_files.h"
#include "broker/server/liveness/liveness_service.h"
#include "broker/server/liveness/metadata_freshness_tracker.h"
#include "broker/server/liveness/response_timer.h"
#include "broker/server/metadata_subscriber.h"
#include "broker/server/request_forwarder.h"
#include "broker/server/services/producer_id_allocator.h"
#include "broker/server/services/topic_auto_creator.h"
#include "broker/server/shards/shard.h"
#include "broker/server/shards/shard_set.h"
#include "broker/server/unreachable_brokers.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/broker_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "common/security/access/node_gate.h"

namespace conclave::broker {

class LinkService;

// One broker. It creates and connects the session with the controllers, the metadata, the
// partitions, and the services for clients and administrators.
//
// The session, the metadata and the administrative requests run on `executor`, so that the broker
// keeps its session while a log is slow. The partitions and everything that reads or writes them
// run on the executors of the shards.
//
// All references must outlive the node. Destroy it only after all executors have stopped.
class BrokerNode {
 public:
  struct Environment {
    Transport& transport;
    Executor& executor;
    ShardSet::Setup shards;
    Random random;
    // Called on `executor`, at most once, when the process must end.
    std::function<void(const absl::Status&)> on_fatal;
    // Called on `executor` when the broker becomes active (true), or is fenced or isolated from the
    // cluster (false).
    std::function<void(bool)> on_serving;
    // Authenticates and authorizes all requests. It must not be nullptr.
    std::shared_ptr<security::NodeGate> gate;
    // Describes the certificates and files of the process, for health checks. May be empty.
    std::function<void(v1::NodeSecurity&)> describe_security = nullptr;
    Release release = ThisRelease();
    // Called on `executor` after the metadata has changed settings of this broker. May be empty.
    std::function<void(const BrokerConfig&)> on_config = nullptr;
    // Runs the requests to the object store. If it is nullptr, `executor` runs them.
    Executor* bucket_executor = nullptr;
    // Lets tests replace the object store. If it is empty, the broker connects to a real store.
    BucketOpener open_bucket = nullptr;
    // Runs the LinkService. If it is nullptr, `executor` runs the service.
    Executor* link_executor = nullptr;
    // Connects cluster links to their source clusters. If it is nullptr, links cannot connect.
    link::SourceNetwork* source_network = nullptr;
    SecretWriter write_secret = WriteSecretFile;
    // Forwards the requests of clients to the controllers. If it is nullptr, `executor` is used.
    Executor* forward_executor = nullptr;
  };

  // Opens the data directories. If no directory is usable, returns the error of the first
  // directory.
  static absl::StatusOr<std::unique_ptr<BrokerNode>> Create(const BrokerConfig& config,
                                                            ClusterId cluster_id,
                                                            Environment environment);
  ~BrokerNode();

  const std::shared_ptr<security::NodeGate>& gate() const { return gate_; }
  // Registers the broker's RPC methods. `table` must use gate() to authenticate its requests.
  void AddMethods(MethodTable& table);

  // Starts the broker. `endpoint` is the address at which clients and other brokers reach it, and
  // `listeners` are its further addresses. Must be called on `executor`.
  void Start(const std::string& endpoint, const std::vector<v1::BrokerListener>& listeners = {});

  // Asks the controller to move the leadership of all partitions to other brokers. `done` is called
  // once, when the broker may stop; never if no controller answers, so the caller needs its own
  // time limit. Must be called on `executor`.
  void Shutdown(std::function<void()> done);

  // Closes the logs for a clean stop. Thread-safe. `done` is called on `executor`.
  void Close(std::function<void(const absl::Status&)> done);

  // Must be used on `executor`.
  const MetadataImage& image() const { return metadata_.image(); }
  // Thread-safe.
  const AdvertisedAddresses& addresses() const { return addresses_; }
  // Must be used on `executor`.
  ShardSet& shards() { return shards_; }
  // Adds the metrics of the broker's session, of the bucket and of links. Must be called on
  // `executor`.
  void AddMetrics(MetricSamples& samples) const;
  // Returns the reason why this broker does not serve clients; empty if it does. With `in_sync`,
  // all its replicas must also be in sync. Must be called on `executor`.
  std::string WhyNotReady(bool in_sync) const {
    return shutdown_done_ ? "the broker is stopping" : readiness_.WhyNotReady(in_sync);
  }

 private:
  BrokerNode(const BrokerConfig& config, ClusterId cluster_id, Environment environment);

  absl::StatusOr<v1::GetMetadataResponse> GetMetadata(const v1::GetMetadataRequest& request,
                                                      const RequestContext& caller);
  // Adds the broker-wide state to the response: security, controller session, version, bucket,
  // links and coordinator memory.
  void DescribeNode(v1::DescribeBrokerResponse& response);
  // Asks the controller to create topics automatically on behalf of `client`.
  void CreateTopicsFor(v1::CreateTopicsRequest request, RequestContext client,
                       const TopicAutoCreator::Done& done);
  void SetVoters(const std::vector<std::string>& voters);
  void SetMemoryLimits(const BrokerConfig& config);

  // Creates a client for the active controller. Each request carries the result of `history`, with
  // which the controller detects diverged metadata. `history` is called on `executor`.
  std::unique_ptr<FailoverCaller> ControllerCaller(Executor& executor, Duration attempt_timeout,
                                                   std::function<std::string()> history) const;
  // Returns a controller client for a part of the broker that has its own copy of the metadata.
  std::unique_ptr<FailoverCaller> CallerWithImage(
      Duration attempt_timeout, Executor& executor,
      std::function<const MetadataImage&()> image) const;
  BucketService::Environment BucketEnvironment() const;
  std::unique_ptr<LinkService> MakeLinkService() const;
  Shard::Context ShardContext();
  ShardSet::Events ShardEvents();
  LivenessService::Events ContactEvents();
  v1::RegisterBrokerRequest Registration(const std::string& endpoint,
                                         const std::vector<v1::BrokerListener>& listeners);
  void AddReports(v1::BrokerHeartbeat& heartbeat);
  void OnRegistered();
  void OnRefused(const absl::Status& why);
  void OnVoters();
  void OnHeartbeatReply(const v1::BrokerHeartbeatReply& reply);
  void OnMetadata(const MetadataDelta& delta);
  // Returns true if the image contains the current registration of this broker.
  bool IsRegisteredInImage() const;
  // Applies the settings that the metadata has for the cluster and for this broker.
  void FollowSettings();
  // Passes a new broker epoch to the partitions as soon as the image contains the registration.
  void UpdateBrokerEpoch();
  // Renews the LeadershipLease if the broker has applied the metadata up to the commit index in a
  // heartbeat reply.
  void RenewLease();
  // Reports unreachable brokers to the session every second.
  void ReportProblems();
  // Sends a request to broker `id`, and calls `done` with true if that broker answers.
  void Probe(BrokerId id, std::function<void(bool)> done);
  void Fail(const absl::Status& why);

  // The static configuration from the broker's configuration file.
  const BrokerConfig config_;
  // The dynamic settings from the metadata, which override parts of `config_`.
  ConfigMap applied_settings_;
  bool auto_creates_topics_ = config_.auto_create_topics;
  const ClusterId cluster_id_;
  Environment environment_;
  Executor& executor_;
  const std::shared_ptr<security::NodeGate> gate_;
  // Knows which controller is active. The session and the broker's own requests
  // share it. `metadata_` does not use it, because it may watch any controller.
  const std::shared_ptr<EndpointChooser> active_controller_;
  RequestForwarder forwarder_;
  const std::unique_ptr<FailoverCaller> own_requests_;
  MetadataSubscriber metadata_;
  BucketService bucket_;
  const std::unique_ptr<LinkService> links_;
  CoordinatorMemory coordinator_memory_;
  ShardSet shards_;
  ProducerIdAllocator producer_ids_;
  UnreachableBrokers unreachable_;
  LivenessService contact_service_;
  ResponseTimer response_timer_{executor_};
  AdvertisedAddresses addresses_;
  TopicAutoCreator auto_creator_;
  BrokerAdminService admin_{config_, cluster_id_, metadata_.image(),
                            shards_, executor_,   std::bind_front(&BrokerNode::DescribeNode, this)};
  std::unique_ptr<ControllerSession> session_;
  // True if the image contains the current registration of this broker.
  bool image_has_registration_ = false;
  // True once the image has reached the first registration of this process. Until then it may be an
  // old state of the cluster, with other users, ACLs and topics, so clients must not see it.
  bool has_caught_up_ = false;
  bool follows_metadata_ = false;
  MetadataFreshnessTracker confirmations_;
  Duration session_timeout_;
  // The active controller has confirmed that the metadata is up to date. The confirmation is valid
  // until this time.
  MonotonicTime metadata_current_until_;
  BrokerReadiness readiness_{config_.broker_id, metadata_.image(), environment_.on_serving};
  bool failed_ = false;
  std::function<void()> shutdown_done_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_NODE_H_
