#include "broker/server/links/shard_links.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/log_pair.h"
#include "broker/link/copy/partition_copy.h"
#include "broker/link/copy/shard_source.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/links/link_caller.h"
#include "broker/server/links/linked_replica.h"
#include "broker/server/links/source_access.h"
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
#include "common/network/rpc/link_methods.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_records.pb.h"
#include "conclave/v1/link_updates.pb.h"

namespace conclave::broker {

class ShardLinks::Copies {
 public:
  Copies(ReplicaSet& replicas, BucketService& bucket, SourceAccess& access, PeerCaller& peers,
         FailoverCaller& controllers)
      : replicas_(replicas),
        access_(access),
        peers_(peers),
        caller_(replicas.self(), peers, controllers),
        environment_{replicas, bucket, caller_, peers.executor()} {}

  void AddMethods(MethodTable& table) {
    table.Unary(link_methods::kDescribeCopies, executor_,
                [this](const v1::DescribeCopiesRequest& request, const RequestContext&,
                       Responder<v1::DescribeCopiesResponse> respond) {
                  if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
                    return respond(ours);
                  v1::DescribeCopiesResponse response;
                  *response.mutable_partitions() = ReportOf(request.link_id()).partitions();
                  respond(std::move(response));
                });
    table.Unary(
        link_methods::kCompareCopy, executor_,
        [this](v1::VerifyLinkRequest request, const RequestContext&,
               Responder<v1::CompareCopyResponse> respond) {
          tasks_.Post([this, request = std::move(request), respond]() mutable -> Future<bool> {
            respond(co_await Compare(request));
            co_return true;
          });
        });
  }

  // A copy may be running when a replica changes, so this class acts in a later task.
  void OnChange() {
    if ((links().empty() && links_.empty()) || std::exchange(is_update_due_, true)) return;
    executor_.PostAfter(Duration::Milliseconds(10), [this] { Update(); });
  }

  std::vector<v1::LinkReport> Report() const {
    std::vector<v1::LinkReport> reports;
    for (const v1::LinkRecord* link : links().All()) reports.push_back(ReportOf(link->id()));
    return reports;
  }

 private:
  struct Link {
    // The source exists while a copy or a comparison needs it, and is replaced with the login.
    std::shared_ptr<link::ShardSource> source;
    uint64_t fetched_bytes = 0;
  };
  struct Copy {
    LinkedReplica replica;
    std::unique_ptr<link::PartitionCopy> copy = nullptr;
  };

  const LinkState& links() const { return replicas_.image().links(); }

  void Update() {
    is_update_due_ = false;
    std::erase_if(copies_, [](const auto& entry) { return !entry.second.replica.IsCopied(); });
    std::erase_if(links_,
                  [this](const auto& entry) { return links().Find(entry.first) == nullptr; });
    for (const v1::LinkRecord* link : links().All()) {
      access_.LimitOf(*link);
      if (link->is_finished()) links_[link->id()].source.reset();
    }
    if (!replicas_.is_serving()) return;
    replicas_.partitions().ForEachReplica([this](const Replica& replica) {
      if (replica.is_linked() && replica.leader() != nullptr && !copies_.contains(replica.id()))
        Start(replica);
    });
  }

  void Start(const Replica& leader) {
    const PartitionId id = leader.id();
    const uint64_t link = links().CopyingLinkOf(id.topic);
    if (link == 0) return;
    Copy& added = copies_.emplace(id, Copy{{environment_, leader, link}}).first->second;
    added.copy = std::make_unique<link::PartitionCopy>(link::PartitionCopy::Setup{
        leader.topic(), links().FindTopic(id.topic)->source_topic_id(), id.index.value(),
        added.replica, executor_, [this, link] { return SourceOf(link); },
        links_[link].fetched_bytes});
  }

  absl::StatusOr<std::shared_ptr<link::ShardSource>> SourceOf(uint64_t id) {
    const v1::LinkRecord* link = links().Find(id);
    if (link == nullptr) return MakeError(v1::RESOURCE_NOT_FOUND, "the link has been deleted");
    std::shared_ptr<link::ShardSource>& source = links_[id].source;
    if (source == nullptr || !source->cluster().Serves(*link)) {
      ASSIGN_OR_RETURN(auto cluster, access_.Open(*link, executor_));
      source = std::make_shared<link::ShardSource>(std::move(cluster), access_.LimitOf(*link));
    }
    return source;
  }

  v1::LinkReport ReportOf(uint64_t link) const {
    v1::LinkReport report;
    report.set_link_id(link);
    if (links_.contains(link)) report.set_fetched_bytes(links_.at(link).fetched_bytes);
    for (const auto& [id, each] : copies_) {
      if (each.replica.link_id() != link || !each.replica.IsCopied()) continue;
      v1::CopyReport& copy = *report.add_partitions() = each.copy->Report();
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
    const Replica* leader = topic == nullptr
                                ? nullptr
                                : replicas_.Find({topic->id, PartitionIndex(request.partition())});
    if (leader == nullptr || leader->leader() == nullptr ||
        !leader->leader()->IsHighWatermarkCurrent() || links().FindTopic(topic->id) == nullptr)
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
    LinkedReplica target(environment_, *leader, linked.link_id());
    CO_ASSIGN_OR_RETURN(const auto source, SourceOf(linked.link_id()));
    const auto logs = co_await link::LogPair::Open(source->cluster(), target, request.topic(),
                                                   linked.source_topic_id(), request.partition());
    absl::StatusOr<v1::VerifyLinkResponse> result;
    if (logs.ok()) result = co_await logs->Verify(Offset(request.offset()), end);
    // The client must not take an error of the source for one of this cluster.
    if (!result.ok())
      co_return MakeError(v1::NOT_READY,
                          std::string((logs.ok() ? result.status() : logs.status()).message()));
    *response.mutable_result() = *result;
    co_return response;
  }

  ReplicaSet& replicas_;
  SourceAccess& access_;
  PeerCaller& peers_;
  Executor& executor_ = peers_.executor();
  LinkCaller caller_;
  const LinkedReplica::Environment environment_;
  std::map<uint64_t, Link> links_;
  std::map<PartitionId, Copy> copies_;
  bool is_update_due_ = false;
  TaskHost tasks_{executor_};
};

ShardLinks::ShardLinks(ReplicaSet& replicas, BucketService& bucket, SourceAccess& access,
                       PeerCaller& peers, FailoverCaller& controllers)
    : copies_(std::make_unique<Copies>(replicas, bucket, access, peers, controllers)) {}

ShardLinks::~ShardLinks() = default;

void ShardLinks::AddMethods(MethodTable& table) { copies_->AddMethods(table); }

void ShardLinks::OnChange() { copies_->OnChange(); }

std::vector<v1::LinkReport> ShardLinks::Report() const { return copies_->Report(); }

}  // namespace conclave::broker
