#include "broker/partition/leadership/leadership.h"

#include "broker/partition/reads/async_batch_reader.h"
#include "broker/partition/replica/partition_reader.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

Leadership::State StateOf(const LeadershipContext& context, const Replica& replica) {
  using enum Leadership::State;
  if (!context.run_state.IsRunning()) return kEnded;
  if (replica.leader() == nullptr) return replica.metadata().elected_in ? kElected : kEnded;
  return context.lease.unconfirmed().contains(replica.id()) ? kUnconfirmed : kLeading;
}

LeaderEpoch EpochOf(const Replica& elected) {
  return elected.leader() != nullptr ? elected.leader()->leader_epoch()
                                     : *elected.metadata().elected_in;
}

}  // namespace

std::unique_ptr<Leadership> Leadership::Begin(const LeadershipContext& context,
                                              const PartitionId& id, Options options) {
  CHECK(options.needs != State::kEnded);
  Replica* replica = context.partitions.FindReplica(id);
  if (replica == nullptr || StateOf(context, *replica) < options.needs) return nullptr;
  return std::unique_ptr<Leadership>(new Leadership(context, *replica, options));
}

Leadership::Leadership(const LeadershipContext& context, Replica& replica, Options options)
    : context_(context),
      options_(options),
      id_(replica.id()),
      incarnation_(replica.incarnation()),
      replica_(&replica),
      watch_(replica.watchers().Add(this)),
      epoch_(EpochOf(replica)) {}

Leadership::~Leadership() {
  if (HasReplica()) replica_->watchers().Remove(watch_);
}

bool Leadership::HasReplica() const {
  const Replica* present = context_.partitions.FindReplica(id_);
  return present != nullptr && present->incarnation() == incarnation_;
}

Leadership::State Leadership::state() {
  context_.executor.CheckCurrent();
  const State now = has_ended_ || !HasReplica() ? State::kEnded : StateOf(context_, *replica_);
  // The broker may skip versions of the metadata. After a greater step, another broker may have led
  // in between.
  if (now >= options_.needs && options_.outlives_epoch && EpochOf(*replica_) == epoch_ + 1)
    ++epoch_;
  has_ended_ = now < options_.needs || EpochOf(*replica_) != epoch_;
  return has_ended_ ? State::kEnded : now;
}

void Leadership::OnReplicaChanged(const PartitionId&) {
  // This notices the end even if the replica leads again before the owner asks.
  state();
  if (on_change_) on_change_();
}

absl::StatusOr<const Replica*> Leadership::Get() {
  if (const Replica* replica = Find()) return replica;
  return MakeError(v1::FENCED_LEADER_EPOCH,
                   "this broker does not lead the partition in leader epoch ", epoch_.value(),
                   " any more");
}

ReplicaHandle Leadership::Edit(State needed) {
  CHECK(needed != State::kEnded && state() >= needed)
      << "the leadership of " << ToString(id_) << " is not in the state that an operation needs";
  return {context_.pending, replica_};
}

bool Leadership::IsConfirmed() {
  return state() == State::kLeading && context_.lease.Holds(*replica_);
}

void Leadership::OnLoaded() { context_.executor.Post(std::bind_front(context_.apply_role, id_)); }

Future<bool> Leadership::NextTask() const {
  const Future<bool>::Promise started;
  context_.executor.Post([started] { started.Set(true); });
  return started.future();
}

bool Leadership::Append(const ProducedBatch& batch, OnAppended on_appended, Callback on_committed) {
  // The next leadership may have the same epoch, and would not expect a late batch of this one.
  const auto prepare = [alive = lifetime_.Watch(), bytes = batch.bytes](
                           const Replica& leader) -> absl::StatusOr<PreparedAppend> {
    if (alive.expired()) return absl::CancelledError();
    RETURN_IF_ERROR(leader.leader()->CheckAppendToAll());
    return bytes;
  };
  const v1::Acks acks = on_committed ? v1::ACKS_ALL : v1::ACKS_NONE;
  return Edit(State::kUnconfirmed)
      ->appender()
      .AppendAndAwait(batch.header, acks, prepare, lifetime_.Guard(std::move(on_appended)),
                      lifetime_.Guard(std::move(on_committed)));
}

Future<absl::Status> Leadership::Append(const ProducedBatch& batch) {
  CO_RETURN_IF_ERROR(Get().status());
  const Future<absl::Status>::Promise appended;
  const bool waits = Append(
      batch, [appended](const auto& result) { appended.Set(result.status()); }, nullptr);
  const absl::Status result = co_await appended.future();
  if (waits) co_await NextTask();
  co_return result;
}

Future<absl::Status> Leadership::AwaitCommit(Offset end) {
  CO_RETURN_IF_ERROR(Get().status());
  if (replica_->high_watermark() >= end) co_return absl::OkStatus();
  const Future<absl::Status>::Promise committed;
  Edit(State::kUnconfirmed)->requests().AwaitCommit(end, [committed](const absl::Status& result) {
    committed.Set(result);
  });
  const absl::Status result = co_await committed.future();
  co_await NextTask();
  co_return result;
}

void Leadership::Confirm(Callback done) {
  Edit(State::kUnconfirmed)->requests().ConfirmLeadership(lifetime_.Guard(std::move(done)));
}

Future<absl::StatusOr<Buffer>> Leadership::Read(ReadClient client, Offset from, size_t max_bytes) {
  CO_RETURN_IF_ERROR(Get().status());
  // The records may leave the disk during the read, so the bucket comes second.
  auto read = co_await ReadFromDisk(client, from, max_bytes, replica_->reader().end());
  CO_RETURN_IF_ERROR(Get().status());
  const PartitionReader reader = replica_->reader();
  if (from >= reader.start() && from < reader.local_start())
    co_return co_await context_.read_tier(*replica_, from, max_bytes);
  CO_RETURN_IF_ERROR(read.status());
  co_return reader.AbortedIn(from, read->next_offset, SIZE_MAX).Hide(read->batches);
}

Future<absl::StatusOr<log::LogRead>> Leadership::ReadFromDisk(ReadClient client, Offset from,
                                                              size_t max_bytes, Offset limit) {
  Future<bool>::Promise ready;
  AsyncBatchReader source(context_.reads, [&ready] { ready.Set(true); });
  for (;; ready = {}) {
    CO_RETURN_IF_ERROR(Get().status());
    CO_ASSIGN_OR_RETURN(auto read, source.Read(*replica_, client, from, max_bytes, limit));
    if (read) co_return *std::move(read);
    co_await ready.future();
    co_await NextTask();
  }
}

void Leadership::Run(Future<absl::Status> task, Callback done) {
  const auto entry = tasks_.insert(tasks_.end(), std::move(task));
  auto finish = lifetime_.Guard([this, entry, done = std::move(done)]() mutable {
    const absl::Status result = entry->Take();
    tasks_.erase(entry);
    done(result);
  });
  auto post = [this, finish = std::move(finish)]() mutable {
    context_.executor.Post(std::move(finish));
  };
  entry->is_ready() ? post() : entry->OnReady(std::move(post));
}

}  // namespace conclave::broker
