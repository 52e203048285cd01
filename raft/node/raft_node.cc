#include "raft/node/raft_node.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "raft/core/admission.h"
#include "raft/storage/snapshot_codec.h"

namespace conclave::raft {

absl::StatusOr<std::unique_ptr<RaftNode>> RaftNode::Create(Options options,
                                                           RecoveredState recovered,
                                                           std::unique_ptr<LogStorage> storage,
                                                           Environment environment, Random random) {
  ASSIGN_OR_RETURN(const auto file, environment.snapshots.Open());
  if (file) {
    ASSIGN_OR_RETURN(auto snapshot, FromFile(*file));
    recovered.snapshot = std::move(snapshot);
  }
  ASSIGN_OR_RETURN(auto core, RaftCore::Create(options.config, std::move(recovered), random,
                                               environment.executor.clock().Now()));
  if (core->lacks_snapshot()) {
    const RaftLog& log = core->log();
    const std::string what = absl::StrCat(environment.snapshots.path(),
                                          " has no valid snapshot of the metadata before index ",
                                          log.first_index().value());
    if (log.voters().size() == 1 && log.voters().Contains(options.config.self)) {
      return MakeError(v1::STORAGE_ERROR, what +
                                              ", and there is no other voter. To use a broker's "
                                              "copy, see 'conclave quorum recover --help'");
    }
    LOG(ERROR)
        << what
        << ". This controller cannot become active until it has got a copy from the active one";
  }
  return std::unique_ptr<RaftNode>(
      new RaftNode(options, std::move(core), std::move(storage), environment));
}

RaftNode::RaftNode(const Options& options, std::unique_ptr<RaftCore> core,
                   std::unique_ptr<LogStorage> storage, Environment environment)
    : core_(std::move(core)),
      storage_(std::move(storage)),
      port_(environment.port),
      executor_(environment.executor),
      storage_executor_(environment.storage_executor),
      listener_(environment.listener),
      snapshots_(environment.snapshots),
      snapshot_writer_(options.snapshot_limits, snapshots_, executor_,
                       environment.snapshot_executor),
      addresses_(options.endpoints, options.config.election_timeout_max) {}

void RaftNode::Start(std::string endpoint) {
  addresses_.SetOwn(std::move(endpoint));
  // An observer announces itself in Tick().
  if (core_->role() != Role::kObserver) core_->Announce();
  core_->Tick(Now());
  Process();
}

void RaftNode::Receive(const v1::RaftMessage& message) {
  // Before Start(), this node cannot tell others its address.
  if (failed_ || addresses_.own().empty()) return;
  if (core_->Receive(message, Now())) {
    addresses_.Learn(message, Now());
    if (message.reached_at() == message.endpoint())
      MaybeStoreAddress(FromProto(message.from()), message.endpoint());
    if (message.sent_to() == addresses_.own()) MaybeStoreAddress(core_->self(), addresses_.own());
  }
  Process();
}

void RaftNode::MaybeStoreAddress(const ReplicaKey& voter, const std::string& address) {
  const VoterSet& voters = core_->log().voters();
  if (!core_->leader_serves() || address.empty() || !voters.Contains(voter) ||
      voters.Find(voter.node)->endpoint == address)
    return;
  // The core refuses during another change. The next message then leads to a new attempt.
  if (core_->ProposeVoters(voters.With({voter, address}), Now()).ok()) {
    LOG(INFO) << "Controller " << voter.node << " has the new address " << address;
  }
}

void RaftNode::PeerStreamReset(const ReplicaKey& peer) {
  if (failed_ || addresses_.own().empty()) return;
  core_->PeerStreamReset(peer, Now());
  Process();
}

absl::StatusOr<LogPosition> RaftNode::Propose(std::string data) {
  if (failed_)
    return MakeError(v1::STORAGE_ERROR, "this controller had a fatal error and is shutting down");
  auto position = core_->Propose(std::move(data), Now());
  ProcessSoon();
  return position;
}

absl::Status RaftNode::ReadIndex(ReadContext context) {
  if (failed_)
    return MakeError(v1::STORAGE_ERROR, "this controller had a fatal error and is shutting down");
  absl::Status taken = core_->ReadIndex(context, Now());
  ProcessSoon();
  return taken;
}

void RaftNode::SetQuorumId(QuorumId id) {
  core_->SetQuorumId(id, Now());
  ProcessSoon();
}

absl::Status RaftNode::TransferLeadership(const ReplicaKey& successor) {
  ProcessSoon();
  return core_->TransferLeadership(successor, Now());
}

void RaftNode::StepDown() {
  core_->StepDown(Now());
  ProcessSoon();
}

absl::StatusOr<std::string> RaftNode::ChangeVoters(const VoterChange& change, MonotonicTime since) {
  ASSIGN_OR_RETURN(const auto step, NextVoterStep(core_->GetStatus(), change, since));
  if (!step.voters) return step.waiting_for;
  const absl::Status proposed = core_->ProposeVoters(*step.voters, Now()).status();
  ProcessSoon();
  return proposed.ok() ? step.waiting_for : std::string(proposed.message());
}

std::string RaftNode::EndpointOf(const ReplicaKey& key) const {
  return key == core_->self() ? addresses_.own()
                              : addresses_.BestAddress(key, core_->log().voters());
}

void RaftNode::Process() {
  executor_.CheckCurrent();
  // If the listener called this, the running loop below does the work.
  if (processing_) return;
  processing_ = true;
  while (!failed_ && core_->HasReady()) Handle(core_->TakeReady());
  processing_ = false;
  if (failed_) return;
  MaybeWriteSnapshot();
  ArmTimer();
}

void RaftNode::MaybeWriteSnapshot() {
  if (delivered_ <= core_->snapshot_index() ||
      !snapshot_writer_.IsDue(core_->PeerNeedsNewerSnapshot()))
    return;
  snapshot_writer_.Write(
      core_->log().PrefixThrough(delivered_), listener_.CaptureState(), [this](Snapshot snapshot) {
        LOG(INFO) << "Wrote a snapshot of the metadata at index " << snapshot.index() << " ("
                  << snapshot.data->size() << " bytes)";
        core_->SnapshotSaved(std::move(snapshot), Now());
        Process();
      });
}

void RaftNode::ProcessSoon() {
  executor_.CheckCurrent();
  if (processing_ || process_posted_) return;
  process_posted_ = true;
  executor_.Post([this] {
    process_posted_ = false;
    Process();
  });
}

void RaftNode::Handle(Ready ready) {
  LogRejections(ready.rejections);
  if (failed_) return;
  if (ready.write) waiting_writes_.push_back(*std::move(ready.write));
  StartWrites();
  for (v1::RaftMessage& message : ready.messages) SendNow(std::move(message));
  for (DeferredMessage& message : ready.deferred) {
    if (message.after <= durable_) {
      SendNow(message.message);
    } else {
      deferred_.emplace(message.after, std::move(message.message));
    }
  }
  // A loss of the leadership is reported before the committed entries, because they may be entries
  // of the new leader that replaced this node's proposals. A listener that matches its pending
  // requests to committed indexes must know this first.
  const bool lost = ready.leadership && ready.leadership->role != Role::kLeader;
  if (lost) listener_.OnLeadership(*ready.leadership);
  Deliver(ready);
  for (const ConfirmedRead& read : ready.reads) listener_.OnRead(read.context, read.index);
  for (const ReadContext& context : ready.failed_reads) {
    listener_.OnRead(
        context,
        MakeError(v1::NOT_CONTROLLER,
                  "this controller lost the leadership before the read was confirmed; retry"));
  }
  if (ready.leadership && !lost) listener_.OnLeadership(*ready.leadership);
  MaybeAnnounceServing();
}

void RaftNode::Deliver(const Ready& ready) {
  if (ready.restore) {
    delivered_ = ready.restore->index();
    listener_.OnSnapshot(*ready.restore);
  }
  if (ready.committed.empty()) return;
  for (const Entry& entry : ready.committed) snapshot_writer_.Count(entry);
  delivered_ = ready.committed.back().index;
  listener_.OnCommitted(ready.committed);
}

void RaftNode::SendNow(v1::RaftMessage message) {
  for (const std::string& address : addresses_.Route(message, core_->log().voters(), Now())) {
    message.set_sent_to(address);
    port_.Send(address, message);
  }
}

void RaftNode::LogRejections(const std::vector<Rejection>& rejections) {
  for (const Rejection& rejection : rejections) {
    auto& last = rejection_logged_[rejection.reason];
    if (last == MonotonicTime() || Now() - last >= Duration::Seconds(10)) {
      last = Now();
      LOG(WARNING) << "Ignored a message from controller " << rejection.from << ": "
                   << RejectionName(rejection.reason) << ": " << rejection.detail;
    }
    if (rejection.reason == RejectionReason::kFormattedAgain) {
      return Fail(MakeError(v1::INCONSISTENT_VOTER_SET, rejection.detail,
                            ". Format an empty directory without --initial-voters (or with "
                            "--replace-lost-disk), start this controller on it "
                            "with controller.bootstrap, and run 'conclave quorum replace-voter ",
                            core_->self().node.value(),
                            "' (or add-voter, if no voter has this id)"));
    }
    if (rejection.reason == RejectionReason::kContradictsCommitted) {
      Fail(MakeError(v1::STORAGE_ERROR, "the metadata log has two histories: controller ",
                     rejection.from.node.value(),
                     " sent an entry that contradicts a committed entry of this controller (",
                     rejection.detail,
                     "). Compare the controllers' logs with 'conclave dump' before you restart "
                     "this one"));
      return;
    }
  }
}

void RaftNode::StartWrites() {
  if (write_since_ || waiting_writes_.empty()) return;
  write_since_ = Now();
  const WriteTicket last = waiting_writes_.back().ticket;
  storage_executor_.Post([this, last, writes = std::exchange(waiting_writes_, {})] {
    absl::Status status;
    for (const Write& write : writes) {
      if (write.snapshot && status.ok()) status = snapshots_.Save(ToFile(*write.snapshot));
    }
    if (status.ok()) status = storage_->Append(writes);
    const LendingScope lend(executor_);
    executor_.Post([this, last, status = std::move(status)] { WritesDone(last, status); });
  });
}

void RaftNode::WritesDone(WriteTicket last, const absl::Status& status) {
  if (failed_) return;
  if (!status.ok()) return Fail(status);
  write_since_.reset();
  durable_ = last;
  StartWrites();
  while (!deferred_.empty() && deferred_.begin()->first <= durable_) {
    SendNow(deferred_.begin()->second);
    deferred_.erase(deferred_.begin());
  }
  core_->Persisted(last, Now());
  Process();
}

void RaftNode::MaybeAnnounceServing() {
  if (!core_->leader_serves() || serving_term_ == core_->term()) return;
  if (delivered_ < core_->commit_index()) return;
  serving_term_ = core_->term();
  // No message of a peer will confirm the address of the only voter.
  if (core_->log().voters().size() == 1) MaybeStoreAddress(core_->self(), addresses_.own());
  listener_.OnServing(serving_term_);
}

void RaftNode::ArmTimer() {
  const MonotonicTime deadline = core_->NextDeadline();
  // If the timer fires before the deadline, OnTimer() only sets the next timer. So a new timer is
  // needed only if the deadline has become earlier.
  if (timer_ && timer_at_ <= deadline) return;
  if (timer_) executor_.Cancel(*timer_);
  timer_at_ = deadline;
  timer_ = executor_.PostAt(deadline, [this] { OnTimer(); });
}

void RaftNode::OnTimer() {
  timer_.reset();
  if (failed_) return;
  if (Now() >= core_->NextDeadline()) core_->Tick(Now());
  Process();
}

void RaftNode::Fail(const absl::Status& why) {
  failed_ = true;
  deferred_.clear();
  if (timer_) executor_.Cancel(*timer_);
  timer_.reset();
  listener_.OnFatal(why);
}

}  // namespace conclave::raft
