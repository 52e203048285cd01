#include "broker/server/transaction/transaction_service.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "broker/group/runtime_types.h"
#include "broker/server/transaction/repeated_commit.h"
#include "broker/server/transaction/transaction_permissions.h"
#include "broker/transaction/description.h"
#include "broker/transaction/transaction_rules.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/transaction_methods.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {
namespace {

// A transaction is delayed if it should have ended this long ago.
constexpr Duration kDelayThreshold = Duration::Seconds(10);

std::string DelayOf(const v1::TransactionDescription& summary, const MarkerSender* sender,
                    MonotonicTime now) {
  if (sender != nullptr) {
    if (now - sender->started_at() < kDelayThreshold) return "";
    if (sender->last_error().empty())
      return "its markers wait behind those of other transactions of the same user";
    return "its coordinator cannot write a marker to " + sender->last_error();
  }
  if (summary.age_ms() < summary.timeout_ms() + kDelayThreshold.milliseconds()) return "";
  return absl::StrCat("its timeout has passed, but its coordinator cannot write to ",
                      kTransactionStateTopic);
}

}  // namespace

TransactionService::TransactionService(const transaction::TransactionConfig& config, Random random,
                                       ReplicaManager& replicas, FailoverCaller& controllers,
                                       InterBrokerClient& peers, CoordinatorMemory& memory)
    : config_(config),
      random_(random),
      replicas_(replicas),
      peers_(peers),
      marker_calls_(peers.executor()),
      memory_(memory),
      offsets_topic_(group::kGroups, replicas, controllers, peers.executor()),
      coordinators_(transaction::kTransactions,
                    std::bind_front(&TransactionService::MakeDriver, this), replicas, controllers,
                    peers.executor()) {}

void TransactionService::SetTimes(Duration max_timeout, Duration id_expiration) {
  config_.max_timeout = max_timeout;
  config_.id_expiration = id_expiration;
  for (const auto& [partition, driver] : std::map(coordinators_.drivers()))
    driver->Coordinator()->SetTimes(max_timeout, id_expiration);
}

std::shared_ptr<TransactionCoordinatorDriver> TransactionService::MakeDriver(
    std::unique_ptr<Leadership> leadership) {
  transaction::TransactionConfig config = config_;
  config.partition = leadership->id().index.value();
  config.first_producer_number = random_.Next();
  const Partition* partition = replicas_.image().FindPartition(leadership->id());
  if (partition != nullptr && replicas_.image().feature_level() >= kPartitionHistoryLevel) {
    config.leader_epoch = leadership->epoch();
    config.unclean_epoch = partition->unclean_epoch;
  }
  return std::make_shared<TransactionCoordinatorDriver>(
      std::move(leadership), config, counters_, std::bind_front(&TransactionService::OnReply, this),
      replicas_.image(), peers_, marker_calls_, memory_);
}

void TransactionService::OnMetadata() {
  const LinkState& links = replicas_.image().links();
  if (links.All().empty()) return;
  const auto is_mirror = [&](const PartitionId& id) { return links.CopyingLinkOf(id.topic) != 0; };
  for (const auto& [partition, driver] : coordinators_.drivers()) {
    for (const auto& [producer, id] : driver->transactions().unfinished()) {
      if (std::ranges::none_of(driver->transactions().Find(id)->partitions, is_mirror)) continue;
      v1::AbortTransactionRequest request;
      request.set_transactional_id(id);
      peers_.executor().Post([this, request] {
        Call<v1::AbortTransactionResponse>(
            DriverOf(request.transactional_id()), request, [](const auto& result) {
              LOG_IF(WARNING, !result.ok())
                  << "cannot abort a transaction in a topic that a link has taken over: "
                  << result.status().message();
            });
      });
    }
  }
}

size_t TransactionService::CountIds() const {
  size_t count = 0;
  for (const auto& [partition, driver] : coordinators_.drivers())
    count += driver->transactions().all().size();
  return count;
}

std::vector<v1::OpenTransaction> TransactionService::OpenTransactions() const {
  const Clock& clock = peers_.executor().clock();
  std::vector<v1::OpenTransaction> all;
  for (const auto& [partition, driver] : coordinators_.drivers()) {
    for (const auto& [producer, id] : driver->transactions().unfinished()) {
      const auto summary = transaction::Summarize(id, *driver->transactions().Find(id),
                                                  replicas_.self(), clock.WallNow());
      v1::OpenTransaction& open = all.emplace_back();
      open.set_transactional_id(id);
      open.set_age_ms(summary.age_ms());
      open.set_delay(DelayOf(summary, driver->FindSender(id), clock.Now()));
    }
  }
  std::ranges::stable_sort(all, std::greater(), &v1::OpenTransaction::age_ms);
  return all;
}

absl::Status TransactionService::CheckId(const std::string& transactional_id) const {
  RETURN_IF_ERROR(transaction::CheckTransactionalId(transactional_id));
  if (!replicas_.is_serving())
    return MakeError(v1::COORDINATOR_NOT_AVAILABLE,
                     "this broker is starting or stopping; try again");
  return transaction::CheckLevelForTransactions(replicas_.image().feature_level());
}

absl::StatusOr<TransactionCoordinatorDriver*> TransactionService::DriverOf(
    const std::string& transactional_id) {
  RETURN_IF_ERROR(CheckId(transactional_id));
  return coordinators_.DriverOf(transactional_id);
}

absl::StatusOr<TransactionCoordinatorDriver*> TransactionService::DriverOf(
    ProducerId producer) const {
  const auto driver = coordinators_.drivers().find(
      IsTransactionalProducer(producer) ? CoordinatorPartitionOf(producer) : -1);
  if (driver != coordinators_.drivers().end()) return driver->second.get();
  return MakeError(v1::NOT_COORDINATOR, "broker ", replicas_.self().value(),
                   " is not the coordinator of producer ", producer.value());
}

template <class Response, class Request>
void TransactionService::Call(const absl::StatusOr<TransactionCoordinatorDriver*>& driver,
                              const Request& request, Done<Response> done,
                              const std::string& user) {
  if (!driver.ok()) return done(driver.status());
  const auto start = [&](const StateMemoryTracker::Admission& admission) {
    requests_[++last_request_] = [done, admission](transaction::Reply reply) {
      if (!reply.status.ok()) return done(reply.status);
      done(std::get<Response>(std::move(reply.response)));
    };
    (*driver)->Coordinator()->Handle(last_request_, request, (*driver)->Now());
  };
  if constexpr (requires { (*driver)->GrowthBy(request); }) {
    const absl::Status room = (*driver)->RunWithinBudget(request.transactional_id(), user,
                                                         (*driver)->GrowthBy(request), start);
    if (!room.ok()) done(room);
  } else {
    start(nullptr);
  }
}

void TransactionService::OnReply(transaction::Reply reply) {
  if (const auto entry = requests_.extract(reply.request)) entry.mapped()(std::move(reply));
}

template <class Request, class Response>
void TransactionService::AddCall(MethodTable& table, const Method<Request, Response>& method) {
  const bool is_for_users = MethodRule(method.name).access().callers() == v1::AccessRule::USERS;
  table.Unary(
      method, peers_.executor(),
      [=, this](const Request& request, const RequestContext& caller, Responder<Response> respond) {
        if constexpr (requires { request.cluster_id(); }) {
          if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
            return respond(ours);
        }
        auto done = [respond](absl::StatusOr<Response> r) mutable { respond(std::move(r)); };
        if constexpr (requires { request.transactional_id(); }) {
          Call<Response>(DriverOf(request.transactional_id()), request, done,
                         is_for_users ? OwnerNameOf(caller) : "");
        } else {
          Call<Response>(DriverOf(ProducerId(request.producer_id())), request, done);
        }
      });
}

absl::StatusOr<v1::FindCoordinatorResponse> TransactionService::Find(
    const v1::FindTransactionCoordinatorRequest& request, const RequestContext& caller) {
  RETURN_IF_ERROR(peers_.CheckCluster(request.cluster_id()));
  RETURN_IF_ERROR(CheckId(request.transactional_id()));
  return coordinators_.topic().Find(request.transactional_id(), caller.listener);
}

absl::Status TransactionService::ChargeForMarkers(Gate& gate, const RequestContext& caller,
                                                  int partitions) {
  static const auto* const kProduce =
      new MethodRule(MethodRule::AnyUser("AddToTransaction", v1::QUOTA_KIND_PRODUCE));
  if (partitions == 0) return absl::OkStatus();
  const std::optional<int64_t> quota = gate.GuardOf(*kProduce, caller)->Quota();
  if (!quota) return absl::OkStatus();
  return marker_quota_.Admit(OwnerNameOf(caller), *quota, partitions,
                             peers_.executor().clock().Now());
}

void TransactionService::Add(Gate& gate, const v1::AddToTransactionRequest& request,
                             const RequestContext& caller,
                             Responder<v1::AddToTransactionResponse> respond) {
  const auto driver = DriverOf(request.transactional_id());
  if (!driver.ok()) return respond(driver.status());
  v1::AddToTransactionResponse refused;
  const auto verify = ResolveAddition(request, replicas_.image(), *caller.guard, refused);
  if (!verify.ok()) return respond(verify.status());
  if (!refused.partitions().empty()) return respond(std::move(refused));
  // The marker for a group needs its coordinator, even if the producer never sends offsets.
  if (!request.groups().empty() && offsets_topic_.partitions() == 0)
    return respond(offsets_topic_.Find(request.groups(0)).status());
  if (absl::Status within = ChargeForMarkers(gate, caller, request.partitions_size()); !within.ok())
    return respond(within);
  Call<v1::VerifyTransactionResponse>(driver, *verify, [respond](const auto& result) mutable {
    if (!result.ok()) return respond(result.status());
    respond(v1::AddToTransactionResponse());
  });
}

void TransactionService::End(const v1::EndTransactionRequest& request, const RequestContext& caller,
                             Responder<v1::TransactionalProducer> respond) {
  Call<v1::TransactionalProducer>(
      DriverOf(request.transactional_id()), request,
      [this, request, respond](const auto& result) mutable {
        respond(result.ok()
                    ? result
                    : AnswerRepeatedCommit(replicas_.image().links(), request, result.status()));
      },
      OwnerNameOf(caller));
}

void TransactionService::AbortProducer(const v1::AbortProducerTransactionRequest& request,
                                       const RequestContext&,
                                       Responder<v1::AbortTransactionResponse> respond) {
  if (absl::Status ours = peers_.CheckCluster(request.cluster_id()); !ours.ok())
    return respond(ours);
  const ProducerId producer(request.producer_id());
  if (!IsTransactionalProducer(producer)) {
    return respond(
        MakeError(v1::INVALID_REQUEST, "producer ", producer.value(), " has no transactional id"));
  }
  peers_.Call(peers_.CoordinatorOf(producer), peer_methods::kAbortAtCoordinator, request,
              [respond](const auto& result) mutable { respond(result); });
}

void TransactionService::Describe(const v1::DescribeTransactionRequest& request,
                                  const RequestContext& caller,
                                  Responder<v1::TransactionDescription> respond) {
  const auto driver = DriverOf(request.transactional_id());
  const MarkerSender* sender =
      driver.ok() ? (*driver)->FindSender(request.transactional_id()) : nullptr;
  Call<v1::TransactionDescription>(
      driver, request,
      [this, respond, guard = caller.guard,
       error = sender == nullptr ? "" : sender->last_error()](auto description) mutable {
        if (description.ok()) {
          description->set_marker_error(error);
          NameAndHide(*description, replicas_.image(), *guard);
        }
        respond(std::move(description));
      });
}

// An incomplete list would look like a complete one, so the error of one coordinator fails the
// call.
void TransactionService::List(const v1::ListTransactionsRequest& request,
                              const RequestContext& caller,
                              Responder<v1::ListTransactionsResponse> respond) {
  absl::Status status;
  for (int32_t i = 0; i < coordinators_.topic().partitions(); ++i)
    status.Update(coordinators_.topic().CheckConfirmed(i));
  v1::ListTransactionsResponse response;
  if (const absl::Status complete = coordinators_.topic().CheckAllLed(); !complete.ok())
    *response.mutable_incomplete() = ErrorFromStatus(complete);
  for (const auto& [partition, driver] : coordinators_.drivers()) {
    status.Update(driver->CheckServing());
    for (const auto& [id, transaction] : driver->transactions().all()) {
      if (request.only_open() && !transaction.IsUnfinished()) continue;
      if (!caller.guard->Allows(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_TRANSACTIONAL_ID, id))
        continue;
      *response.add_transactions() =
          transaction::Summarize(id, transaction, replicas_.self(), driver->Now().wall);
    }
  }
  if (!status.ok()) return respond(status);
  respond(std::move(response));
}

void TransactionService::AddMethods(MethodTable& table) {
  namespace methods = transaction_methods;
  Executor& executor = peers_.executor();
  table.Unary(methods::kFindTransactionCoordinator, executor,
              [this](const auto& request, const RequestContext& caller, auto respond) {
                respond(Find(request, caller));
              });
  table.Unary(methods::kAddToTransaction, executor,
              std::bind_front(&TransactionService::Add, this, std::ref(table.gate())));
  table.Unary(methods::kAbortProducerTransaction, executor,
              std::bind_front(&TransactionService::AbortProducer, this));
  table.Unary(methods::kDescribeTransaction, executor,
              std::bind_front(&TransactionService::Describe, this));
  table.Unary(methods::kListTransactions, executor,
              std::bind_front(&TransactionService::List, this));
  AddCall(table, methods::kInitTransactions);
  table.Unary(methods::kEndTransaction, executor, std::bind_front(&TransactionService::End, this));
  AddCall(table, methods::kAbortTransaction);
  AddCall(table, peer_methods::kVerifyTransaction);
  AddCall(table, peer_methods::kFindTransaction);
  AddCall(table, peer_methods::kAbortAtCoordinator);
}

}  // namespace conclave::broker
