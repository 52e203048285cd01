#include "broker/server/link/mirror_manager.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/link/mirror/one_sided_values.h"
#include "broker/link/mirror/partition_mirror.h"
#include "broker/link/mirror/source_and_mirror.h"
#include "broker/link/mirror/source_connection_pool.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/coordinator/coordinator_set.h"
#include "broker/server/link/destination_client.h"
#include "broker/server/link/leader_mirror_target.h"
#include "broker/server/link/source_client_factory.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

class MirrorManager::Mirrors {
 public:
  Mirrors(ReplicaManager& replicas, SourceClientFactory& access, InterBrokerClient& peers,
          FailoverCaller& controllers)
      : replicas_(replicas),
        access_(access),
        peers_(peers),
        caller_(replicas.self(), peers, controllers) {
    replicas.AddLeadershipObserver(std::bind_front(&Mirrors::OnPartitionChanged, this));
  }

  void AddMethods(MethodTable& table) {
    peers_.Serve(table, peer_methods::kDescribeCopies, [this](const auto& request) {
      for (const auto& start : request.log_starts()) {
        const auto found = mirrors_.find(PartitionIdIn(start));
        if (found != mirrors_.end()) found->second.mirror->ReleaseStart(Offset(start.offset()));
      }
      v1::DescribeCopiesResponse response;
      *response.mutable_partitions() = ReportOf(request.link_id()).partitions();
      return response;
    });
    table.Unary(
        peer_methods::kCompareCopy, executor_,
        [this](v1::VerifyLinkRequest request, const RequestContext&,
               Responder<v1::CompareCopyResponse> respond) {
          tasks_.Post([this, request = std::move(request), respond]() mutable -> Future<bool> {
            respond(co_await Compare(request));
            co_return true;
          });
        });
  }

  void OnMetadata() {
    std::erase_if(links_,
                  [this](const auto& entry) { return links().Find(entry.first) == nullptr; });
    for (const v1::LinkRecord* link : links().All()) {
      access_.LimitOf(*link);
      if (link->is_finished()) links_[link->id()].source.reset();
    }
  }

  std::vector<v1::LinkReport> Report() const {
    std::vector<v1::LinkReport> reports;
    for (const v1::LinkRecord* link : links().All()) reports.push_back(ReportOf(link->id()));
    return reports;
  }

 private:
  struct Link {
    // The source exists while a mirror or a comparison needs it, and is replaced with the login.
    std::shared_ptr<link::SourceConnectionPool> source;
    uint64_t fetched_bytes = 0;
  };
  struct Mirror {
    LeaderMirrorTarget replica;
    std::unique_ptr<link::PartitionMirror> mirror = nullptr;
  };

  const LinkState& links() const { return replicas_.image().links(); }

  std::unique_ptr<Leadership> BeginLeadership(const PartitionId& id) {
    return Leadership::Begin(replicas_.leaderships(), id, {Leadership::State::kUnconfirmed});
  }

  void OnPartitionChanged(const PartitionId& id) {
    if (mirrors_.contains(id) && mirrors_.at(id).replica.IsMirrored()) return;
    mirrors_.erase(id);
    const uint64_t link = links().CopyingLinkOf(id.topic);
    auto leadership = link == 0 ? nullptr : BeginLeadership(id);
    if (leadership == nullptr) return;
    const Replica& leader = *leadership->Find();
    Mirror& added =
        mirrors_.emplace(id, Mirror{{std::move(leadership), link, links(), caller_, executor_}})
            .first->second;
    added.mirror = std::make_unique<link::PartitionMirror>(link::PartitionMirror::Setup{
        leader.topic(), links().FindTopic(id.topic)->source_topic_id(), id.index.value(),
        added.replica, executor_, [this, link] { return SourceOf(link); },
        links_[link].fetched_bytes});
  }

  absl::StatusOr<std::shared_ptr<link::SourceConnectionPool>> SourceOf(uint64_t id) {
    const v1::LinkRecord* link = links().Find(id);
    if (link == nullptr) return MakeError(v1::RESOURCE_NOT_FOUND, "the link has been deleted");
    std::shared_ptr<link::SourceConnectionPool>& source = links_[id].source;
    if (source == nullptr || !source->cluster().Serves(*link)) {
      ASSIGN_OR_RETURN(auto cluster, access_.Open(*link, executor_));
      source =
          std::make_shared<link::SourceConnectionPool>(std::move(cluster), access_.LimitOf(*link));
    }
    return source;
  }

  v1::LinkReport ReportOf(uint64_t link) const {
    v1::LinkReport report;
    report.set_link_id(link);
    if (links_.contains(link)) report.set_fetched_bytes(links_.at(link).fetched_bytes);
    for (const auto& [id, each] : mirrors_) {
      if (each.replica.link_id() != link || !each.replica.IsMirrored()) continue;
      v1::CopyReport& copy = *report.add_partitions() = each.mirror->Report();
      copy.set_topic_id(id.topic.ToBytes());
      copy.set_partition(id.index.value());
      copy.set_leader_epoch(each.replica.epoch().value());
    }
    return report;
  }

  Future<absl::StatusOr<v1::CompareCopyResponse>> Compare(const v1::VerifyLinkRequest& request) {
    CO_RETURN_IF_ERROR(peers_.CheckCluster(request.cluster_id()));
    v1::CompareCopyResponse response;
    const Topic* topic = replicas_.image().FindTopic(request.topic());
    auto leadership = topic == nullptr
                          ? nullptr
                          : BeginLeadership({topic->id, PartitionIndex(request.partition())});
    const Replica* leader = leadership == nullptr ? nullptr : leadership->Find();
    if (leader == nullptr || !leader->leader()->IsHighWatermarkCurrent() ||
        links().FindTopic(topic->id) == nullptr)
      co_return response;
    const v1::LinkedTopicRecord linked = *links().FindTopic(topic->id);
    Offset end = leader->high_watermark();
    if (linked.is_promoted())
      end = Offset(request.partition() < linked.promoted_ends_size()
                       ? linked.promoted_ends(request.partition())
                       : 0);
    if (end < Offset(0))
      co_return MakeError(v1::INVALID_REQUEST, leader->name() +
                                                   " had no leader at its forced promotion, so the "
                                                   "end of its copied records is not known");
    response.mutable_result();
    if (linked.is_promoted() && end == Offset(0)) co_return response;
    LeaderMirrorTarget target(std::move(leadership), linked.link_id(), links(), caller_, executor_);
    CO_ASSIGN_OR_RETURN(const auto source, SourceOf(linked.link_id()));
    const auto logs = co_await link::SourceAndMirror::Open(
        source->cluster(), target, request.topic(), linked.source_topic_id(), request.partition());
    absl::StatusOr<v1::VerifyLinkResponse> result;
    if (logs.ok()) result = co_await Verify(*logs, request, end, linked.is_promoted());
    if (ErrorCodeOf(result.status()) == v1::INVALID_REQUEST) co_return result.status();
    // The client must not take an error of the source for one of this cluster.
    if (!result.ok())
      co_return MakeError(v1::NOT_READY,
                          std::string((logs.ok() ? result.status() : logs.status()).message()));
    *response.mutable_result() = *result;
    co_return response;
  }

  Future<absl::StatusOr<v1::VerifyLinkResponse>> Verify(const link::SourceAndMirror& logs,
                                                        const v1::VerifyLinkRequest& request,
                                                        Offset end, bool is_promoted) {
    constexpr size_t kMaxVerifications = 4;
    const auto key_of = [&](int64_t offset) {
      return absl::StrCat(request.topic(), " ", request.partition(), " ", offset);
    };
    link::VerificationState state{link::OneSidedValues(is_promoted)};
    if (request.has_more()) {
      const auto known = verifications_.extract(key_of(request.offset()));
      if (!known)
        co_return MakeError(
            v1::INVALID_REQUEST,
            "the leader has changed, or has forgotten this comparison; start it again");
      state = std::move(known.mapped());
    }
    const auto response = co_await logs.Verify(Offset(request.offset()), end, state);
    // After an error, the client may repeat its request.
    const bool continues = response.ok() ? response->has_more() : request.has_more();
    if (!continues || verifications_.size() == kMaxVerifications) co_return response;
    const std::string key = key_of(response.ok() ? response->next_offset() : request.offset());
    verifications_.insert_or_assign(key, std::move(state));
    executor_.PostAfter(Duration::Seconds(60), [this, key] { verifications_.erase(key); });
    co_return response;
  }

  ReplicaManager& replicas_;
  SourceClientFactory& access_;
  InterBrokerClient& peers_;
  Executor& executor_ = peers_.executor();
  DestinationClient caller_;
  std::map<uint64_t, Link> links_;
  std::map<PartitionId, Mirror> mirrors_;
  // The verifications that wait for their next request, by its partition and offset.
  std::map<std::string, link::VerificationState> verifications_;
  TaskHost tasks_{executor_};
};

MirrorManager::MirrorManager(ReplicaManager& replicas, SourceClientFactory& access,
                             InterBrokerClient& peers, FailoverCaller& controllers)
    : mirrors_(std::make_unique<Mirrors>(replicas, access, peers, controllers)) {}

MirrorManager::~MirrorManager() = default;

void MirrorManager::AddMethods(MethodTable& table) { mirrors_->AddMethods(table); }

void MirrorManager::OnMetadata() { mirrors_->OnMetadata(); }

std::vector<v1::LinkReport> MirrorManager::Report() const { return mirrors_->Report(); }

}  // namespace conclave::broker
