#include "controller/server/balancer.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "controller/balance/balance_status.h"
#include "controller/balance/decommissions.h"
#include "controller/balance/move_records.h"
#include "controller/balance/move_selection.h"
#include "controller/server/handovers.h"
#include "controller/server/survey.h"

namespace conclave::controller {

namespace {

// The time between two rounds while moves are running or waiting.
constexpr Duration kBusyInterval = Duration::Seconds(1);
// Requests for the status cannot make the rounds follow each other faster than this.
constexpr Duration kShortestPause = Duration::Milliseconds(100);

void LogStart(const MetadataImage& image, const PlannedMove& move) {
  LOG(INFO) << "The balancer moves " << PartitionName(image.contents(), move.id)
            << " to the brokers "
            << absl::StrJoin(move.target, ",",
                             [](std::string* out, const PartitionReplica& replica) {
                               *out += ToString(replica.broker);
                             })
            << (move.is_within_broker ? ", one replica to another directory" : "")
            << "; the reason is " << v1::MoveReason_Name(move.reason);
}

}  // namespace

struct Balancer::Round {
  // The inputs.
  BrokerAnswers answers;
  MonotonicTime answered_at;
  MetadataContents metadata;
  Absences absences;
  BalanceConfig config;
  std::shared_ptr<LoadTracker> loads;
  std::optional<Decommission> goal;
  // The results.
  absl::StatusOr<Decommission> checked;
  std::vector<PlannedMove> to_start;
  std::vector<PlannedMove> to_cancel;
  v1::GetBalanceResponse status;
  // Only the controller's executor uses these.
  std::vector<Done<v1::GetBalanceResponse>> describing;
  Done<Decommission> on_checked;
};

void Balancer::Begin() {
  watch_.emplace(config_, environment_.core.speculative(), Now());
  loads_ = std::make_shared<LoadTracker>();
  Schedule(config_.interval);
}

void Balancer::End() {
  watch_.reset();
  is_woken_ = false;
  status_.Clear();
  environment_.executor.Cancel(timer_);
  const absl::Status ended =
      MakeError(v1::NOT_CONTROLLER, "this controller is not active any more");
  if (const std::shared_ptr<Round> round = std::exchange(running_, nullptr)) {
    for (const auto& done : std::exchange(round->describing, {})) done(ended);
    if (round->on_checked) std::exchange(round->on_checked, nullptr)(ended);
  }
  for (const auto& done : std::exchange(describing_, {})) done(ended);
  for (const auto& [goal, done] : std::exchange(checking_, {})) done(ended);
}

void Balancer::OnMetadata() {
  if (watch_) watch_->Observe(environment_.core.speculative(), Now());
}

void Balancer::SetConfig(const BalanceConfig& config) {
  config_ = config;
  if (watch_) watch_->SetConfig(config);
  Wake();
}

void Balancer::Describe(Done<v1::GetBalanceResponse> done) {
  describing_.push_back(std::move(done));
  Wake();
}

void Balancer::Check(const Decommission& goal, Done<Decommission> done) {
  checking_.emplace_back(goal, std::move(done));
  Wake();
}

void Balancer::Wake() {
  if (watch_ && !std::exchange(is_woken_, true) && running_ == nullptr) Schedule(kShortestPause);
}

void Balancer::Schedule(Duration delay) {
  environment_.executor.Cancel(timer_);
  if (delay > Duration()) timer_ = environment_.executor.PostAfter(delay, [this] { StartRound(); });
}

void Balancer::StartRound() {
  const auto round = running_ = std::make_shared<Round>();
  round->describing = std::exchange(describing_, {});
  if (!checking_.empty()) {
    std::tie(round->goal, round->on_checked) = std::move(checking_.front());
    checking_.pop_front();
  }
  is_woken_ = !checking_.empty();
  const auto plan = [this, round](BrokerAnswers answers) {
    if (round != running_) return;
    const MetadataImage& image = environment_.core.speculative();
    round->answers = std::move(answers);
    round->answered_at = Now();
    round->metadata = image.contents();
    round->absences = watch_->Judge(image, Now());
    round->config = config_;
    round->loads = loads_;
    environment_.planning_executor.Post([this, round] {
      Plan(*round);
      environment_.executor.Post([this, round] {
        if (round == running_) PrepareLeaders(round);
      });
    });
  };
  v1::DescribeBrokerRequest request;
  request.set_with_logs(true);
  request.set_with_settings(true);
  AskBrokers(environment_.core.speculative(), environment_.transport, environment_.executor, plan,
             request);
}

void Balancer::Plan(Round& round) {
  LoadTracker& loads = *round.loads;
  loads.Update(round.metadata, std::exchange(round.answers, {}), round.answered_at);
  if (round.goal)
    round.checked =
        CheckDecommission(*round.goal, round.metadata, loads, round.absences, round.config);
  BalancePlan plan = PlanBalance(round.metadata, loads, round.absences, round.config);
  round.status = DescribeBalance(plan, round.metadata, loads, round.absences, round.config);
  round.to_start = SelectMoves(plan, round.metadata, loads);
  round.to_cancel = std::move(plan.stuck);
  // While this copy exists, each change of a topic must copy the topic.
  round.metadata.topics = {};
}

void Balancer::PrepareLeaders(const std::shared_ptr<Round>& round) {
  if (config_.interval == Duration() || !round->absences.pause.empty()) return FinishRound(*round);
  const ControllerCore& core = environment_.core;
  const auto records = [&core, round] {
    BatchBuilder builder{WallTime()};
    CancelMoves(core.speculative(), round->to_cancel, builder);
    StartMoves(core.speculative(), core.reports(), round->to_start, builder);
    return builder.Take();
  };
  const auto finish = [this, &core, round, records](const Handovers& handovers) {
    if (round != running_) return;
    const auto unready = handovers.Unready(core.speculative(), records());
    for (std::vector<PlannedMove>* moves : {&round->to_start, &round->to_cancel})
      std::erase_if(*moves, [&](const PlannedMove& move) { return unready.contains(move.id); });
    FinishRound(*round);
  };
  Handovers::Prepare(core.speculative(), records(), environment_.transport, environment_.executor,
                     finish);
}

void Balancer::FinishRound(Round& round) {
  running_.reset();
  status_ = std::move(round.status);
  const bool is_busy =
      status_.running_size() > 0 || !round.to_start.empty() || !round.to_cancel.empty();
  const Duration took = Now() - round.answered_at;
  const Duration pause =
      is_busy ? std::min(config_.interval, std::max(kBusyInterval, took * 2)) : config_.interval;
  Schedule(is_woken_ ? kShortestPause : pause);
  for (const auto& done : std::exchange(round.describing, {})) done(status_);
  if (round.on_checked) std::exchange(round.on_checked, nullptr)(std::move(round.checked));
  if (watch_ && config_.interval > Duration()) Apply(round);
}

void Balancer::Apply(Round& round) {
  const MetadataImage& image = environment_.core.speculative();
  BatchBuilder builder(environment_.executor.clock().WallNow());
  const std::vector<BrokerId> removed = FinishDecommissions(image, builder);
  for (const BrokerId broker : removed)
    LOG(INFO) << "Broker " << broker << " is empty; its decommission removes it";
  const bool is_plan_valid = image.balance() == *round.metadata.balance &&
                             round.absences.pause.empty() &&
                             watch_->Judge(image, Now()).pause.empty();
  if (is_plan_valid && removed.empty()) {
    CancelMoves(image, round.to_cancel, builder);
    for (const PlannedMove& move :
         StartMoves(image, environment_.core.reports(), std::move(round.to_start), builder))
      LogStart(image, move);
  }
  environment_.append(builder.Take());
}

}  // namespace conclave::controller
