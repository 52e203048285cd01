#include "broker/server/metadata_subscriber.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "broker/server/metadata_update.h"
#include "common/base/error/error.h"
#include "common/network/rpc/controller_methods.h"

namespace conclave::broker {

MetadataSubscriber::MetadataSubscriber(Options options, Events events, Transport& transport,
                                       Executor& executor, const Random& random)
    : options_(std::move(options)),
      events_(std::move(events)),
      executor_(executor),
      controllers_(options_.controllers),
      watch_(controller_methods::kWatchMetadata, {.silence_limit = kSilenceLimit}, transport,
             executor, random, *this) {}

MetadataSubscriber::~MetadataSubscriber() = default;

void MetadataSubscriber::Start(const HistoryMark& applied, std::vector<std::string> voters) {
  executor_.CheckCurrent();
  applied_ = applied;
  voters_ = std::move(voters);
  if (!voters_.empty()) controllers_.SetLearned(voters_);
  OnMayOpen();
}

void MetadataSubscriber::SetActiveCommitIndex(LogIndex index) {
  executor_.CheckCurrent();
  active_commit_index_ = std::max(active_commit_index_, index);
  UpdateBehindTimer();
}

void MetadataSubscriber::SwitchTo(const std::string& endpoint) {
  executor_.CheckCurrent();
  if (!watch_.is_open() || watch_.endpoint() == endpoint) return;
  v1::NodeHint hint;
  hint.set_endpoint(endpoint);
  LeaveController(MakeError(v1::NOT_CONTROLLER, "this controller may be on a dead machine", hint));
}

void MetadataSubscriber::OnMayOpen() {
  watch_.Open(controllers_.current());
  v1::WatchMetadataRequest request;
  request.set_cluster_id(options_.cluster_id.ToBytes());
  request.set_broker_id(options_.broker_id.value());
  request.mutable_position()->set_index(image_.position().index.value());
  request.mutable_position()->set_term(image_.position().term.value());
  *request.mutable_history() = applied_.ToProto();
  watch_.Send(request);
  watch_.HalfClose();
}

void MetadataSubscriber::OnMessage(v1::WatchMetadataResponse response) {
  MetadataDelta delta;
  const LogIndex before = image_.position().index;
  if (absl::Status applied = ApplyUpdate(response, image_, delta); !applied.ok()) {
    if (IsRetriable(applied)) return LeaveController(applied);
    return events_.on_corrupt(applied);
  }
  UpdateBehindTimer();
  CHECK_GE(image_.position().index, before) << "the metadata has gone back";
  if (image_.position().index != before) {
    applied_ = image_.history();
    events_.on_change(delta);
  }
  if (response.controllers().empty() || std::ranges::equal(response.controllers(), voters_)) return;
  voters_.assign(response.controllers().begin(), response.controllers().end());
  controllers_.SetLearned(voters_);
  if (events_.on_voters) events_.on_voters();
}

void MetadataSubscriber::OnClosed(absl::Status status) { LeaveController(status); }

void MetadataSubscriber::LeaveController(const absl::Status& why) {
  VLOG(1) << "the metadata watch on the controller at " << watch_.endpoint()
          << " ended: " << Describe(why);
  if (!why.ok() && !IsRetriable(why)) {
    LOG_EVERY_T(WARNING, 10) << "cannot get the metadata from the controller at "
                             << watch_.endpoint() << "; the broker tries again: " << Describe(why);
  }
  StopBehindTimer();
  controllers_.Failed(watch_.endpoint(), why);
  watch_.ReconnectLater();
}

void MetadataSubscriber::UpdateBehindTimer() {
  if (image_.position().index >= active_commit_index_) return StopBehindTimer();
  if (behind_timer_ || !watch_.is_open()) return;
  ArmBehindTimer(TransferMeter(), kMaxTimeBehind / 2);
}

// On a slow link, the missing metadata may be on its way. Another controller would start again.
void MetadataSubscriber::ArmBehindTimer(TransferMeter meter, Duration wait) {
  behind_timer_ = executor_.PostAfter(wait, [this, meter, wait]() mutable {
    const bool is_first = !meter.has_sample();
    if (meter.Sample(watch_.ReceivedFromServer())) return ArmBehindTimer(meter, kSilenceLimit);
    if (is_first) return ArmBehindTimer(meter, wait);
    LeaveController(MakeError(v1::NETWORK_EXCEPTION,
                              "the controller's metadata is behind that of the active controller"));
  });
}

void MetadataSubscriber::StopBehindTimer() {
  if (behind_timer_) executor_.Cancel(*behind_timer_);
  behind_timer_.reset();
}

}  // namespace conclave::broker
