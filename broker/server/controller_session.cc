#include "broker/server/controller_session.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/controller_methods.h"

namespace conclave::broker {
namespace {

constexpr Duration kRegistrationTimeout = Duration::Seconds(5);
// After this many heartbeats without an answer, the broker leaves the controller. A controller
// whose process hangs does not break its streams. The broker must reach the next active controller
// within one session timeout, or that controller fences it.
constexpr int64_t kUnansweredHeartbeats = 4;

bool IsRegistrationInvalid(v1::ErrorCode code) {
  return code == v1::STALE_BROKER_EPOCH || code == v1::BROKER_ID_NOT_REGISTERED;
}

// Returns true if the active controller has decided that this broker must not run. Controllers up
// to version 0.4.0 send no cause. They use two error codes that never come from the transport.
bool IsVerdict(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return CauseOf(status) == v1::Error::BROKER_REFUSED || code == v1::POLICY_VIOLATION ||
         code == v1::DUPLICATE_BROKER_REGISTRATION;
}

}  // namespace

ControllerSession::ControllerSession(Options options, Events events, EndpointChooser& controllers,
                                     Transport& transport, Executor& executor, const Random& random)
    : options_(std::move(options)),
      events_(std::move(events)),
      transport_(transport),
      executor_(executor),
      controllers_(controllers),
      stream_(controller_methods::kBrokerSession,
              {.silence_limit = options_.heartbeat_interval * kUnansweredHeartbeats}, transport,
              executor, random, *this),
      endpoint_(controllers_.current()) {}

ControllerSession::~ControllerSession() = default;

void ControllerSession::Start() {
  executor_.CheckCurrent();
  Register();
  ScheduleHeartbeat();
}

void ControllerSession::SetReady() {
  executor_.CheckCurrent();
  ready_ = true;
  SendHeartbeat();
}

void ControllerSession::RequestShutdown() {
  executor_.CheckCurrent();
  wants_shutdown_ = true;
  SendHeartbeat();
}

// --- Registration

void ControllerSession::Register() {
  v1::RegisterBrokerRequest request = options_.registration;
  *request.mutable_history() = events_.history();
  events_.add_directories(request);
  // Later registrations do not repeat what the broker has found at its start. Once it follows the
  // metadata, its history accounts for all its logs.
  if (was_registered_) {
    request.clear_topic_ids();
    for (v1::DirectoryAtStart& directory : *request.mutable_directories()) {
      directory.clear_lost_power();
      directory.clear_previous_epoch();
      directory.clear_journal_damage();
    }
  }
  CallMethod(transport_, endpoint_, controller_methods::kRegisterBroker, request,
             {.deadline = executor_.clock().Now() + kRegistrationTimeout}, executor_,
             [this](absl::StatusOr<v1::RegisterBrokerResponse> response) {
               OnRegistered(std::move(response));
             });
}

void ControllerSession::OnRegistered(absl::StatusOr<v1::RegisterBrokerResponse> response) {
  if (!response.ok()) {
    if (ErrorCodeOf(response.status()) == v1::BROKER_FENCED) {
      events_.on_other_history(std::string(response.status().message()));
      has_other_history_ = true;
    }
    if (IsFinal(response.status())) return events_.on_refused(response.status());
    return HandleFailure(response.status());
  }
  epoch_ = BrokerEpoch(response->broker_epoch());
  was_registered_ = true;
  has_other_history_ = false;
  logged_failure_.clear();
  LOG(INFO) << "registered with the controller at " << endpoint_ << "; the broker epoch is "
            << *epoch_;
  events_.on_registered(*epoch_);
  OpenStream();
}

// --- The stream

void ControllerSession::OpenStream() {
  stream_accepted_ = false;
  unanswered_.clear();
  stream_.Open(endpoint_);
  SendHeartbeat();
}

void ControllerSession::OnMayOpen() { epoch_ ? OpenStream() : Register(); }

void ControllerSession::OnMessage(v1::BrokerHeartbeatReply reply) {
  if (!std::exchange(stream_accepted_, true)) logged_failure_.clear();
  problem_.clear();
  if (!unanswered_.empty()) {
    answered_sent_at_ = unanswered_.front();
    unanswered_.pop_front();
  }
  waiting_since_ = unanswered_.empty() ? std::nullopt : std::optional(unanswered_.front());
  // With rarer heartbeats, the controller would suspect this broker again and again.
  const Duration longest = Duration::Milliseconds(reply.silence_limit_ms()) / 4;
  const Duration interval = longest > Duration() ? std::min(options_.heartbeat_interval, longest)
                                                 : options_.heartbeat_interval;
  if (std::exchange(interval_, interval) > interval) {
    executor_.Cancel(heartbeat_timer_);
    ScheduleHeartbeat();
  }
  events_.on_reply(reply);
}

void ControllerSession::OnClosed(absl::Status status) {
  if (status.ok()) status = MakeError(v1::NETWORK_EXCEPTION, "the controller ended the stream");
  if (IsRegistrationInvalid(ErrorCodeOf(status))) {
    LOG(WARNING) << "the registration of this broker is no longer valid, so it registers again: "
                 << Describe(status);
    epoch_.reset();
  }
  HandleFailure(status);
}

bool ControllerSession::IsFinal(const absl::Status& status) {
  if (IsVerdict(status)) return true;
  // Another process has registered with this broker id. This one must exit, or both would lead the
  // partitions that have only one replica.
  if (was_registered_ && ErrorCodeOf(status) == v1::BROKER_SESSION_ALIVE) return true;
  // A secured node of another cluster refuses the certificate before it reads the request.
  const v1::ErrorCode code = ErrorCodeOf(status);
  if (code != v1::INCONSISTENT_CLUSTER_ID && code != v1::AUTHENTICATION_FAILED &&
      code != v1::CLUSTER_AUTHORIZATION_FAILED)
    return false;
  // A node of another cluster may now use the address of a controller that has stopped. If all
  // addresses belong to another cluster, the configuration of this broker is wrong.
  foreign_endpoints_.insert(endpoint_);
  return !was_registered_ && foreign_endpoints_.size() >= controllers_.endpoints().size();
}

void ControllerSession::HandleFailure(const absl::Status& why) {
  stream_.ReconnectLater();
  // If a working stream breaks, the broker first returns to the same controller, which may have
  // restarted. It leaves a controller that does not answer or that names another active controller.
  const bool may_be_back = std::exchange(stream_accepted_, false) &&
                           ErrorCodeOf(why) != v1::REQUEST_TIMED_OUT &&
                           !ErrorFromStatus(why).has_hint();
  if (const std::string failure = Describe(why);
      failure != logged_failure_ && !has_other_history_) {
    LOG(WARNING) << "no session with the controller at " << endpoint_
                 << "; the broker tries again: " << failure;
    logged_failure_ = failure;
  }
  // A referral to the active controller must not hide why that one cannot be reached.
  if (problem_.empty() || !ErrorFromStatus(why).has_hint())
    problem_ = "no session with the controller at " + endpoint_ + ": " + Describe(why);
  if (may_be_back) return;
  controllers_.Failed(endpoint_, why);
  endpoint_ = controllers_.current();
}

// --- Heartbeats

void ControllerSession::SetUnreachable(const std::set<BrokerId>& unreachable_brokers) {
  executor_.CheckCurrent();
  for (const BrokerId id : unreachable_brokers) {
    LOG_IF(WARNING, !unreachable_brokers_.contains(id))
        << "this broker cannot reach broker " << id
        << "; check the network and the advertised.listener of that broker";
  }
  unreachable_brokers_ = unreachable_brokers;
}

void ControllerSession::SendHeartbeat() {
  executor_.CheckCurrent();
  if (!stream_.is_open()) return;
  v1::BrokerHeartbeat heartbeat;
  events_.add_reports(heartbeat);
  if (!waiting_since_) waiting_since_ = executor_.clock().Now();
  heartbeat.set_cluster_id(options_.registration.cluster_id());
  heartbeat.set_broker_id(options_.registration.broker_id());
  heartbeat.set_broker_epoch(epoch_->value());
  heartbeat.set_metadata_index(events_.metadata_index().value());
  *heartbeat.mutable_history() = events_.history();
  heartbeat.set_ready(ready_);
  for (const BrokerId id : unreachable_brokers_) heartbeat.add_unreachable_brokers(id.value());
  heartbeat.set_wants_shutdown(wants_shutdown_);
  unanswered_.push_back(executor_.clock().Now());
  stream_.Send(heartbeat);
}

void ControllerSession::ScheduleHeartbeat() {
  heartbeat_timer_ = executor_.PostAfter(interval_, [this] {
    SendHeartbeat();
    ScheduleHeartbeat();
  });
}

}  // namespace conclave::broker
