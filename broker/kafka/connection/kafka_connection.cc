#include "broker/kafka/connection/kafka_connection.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/kafka/connection/api_versions.h"
#include "broker/kafka/connection/bare_tokens.h"
#include "common/base/bytes/printable.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/kafka/api.h"
#include "common/security/access/authenticator.h"

namespace conclave::kafka {
namespace {

constexpr size_t kMaxClientIdBytes = 256;
// The memory that a request needs in addition to its frame, roughly.
constexpr size_t kRequestOverheadBytes = 1024;
// A connection over its quota checks this often whether the quota has been raised.
constexpr Duration kLongestThrottlePause = Duration::Seconds(1);
// A throttled request may wait this long even if its own timeout is shorter.
constexpr Duration kShortestProduceTimeout = Duration::Seconds(10);
constexpr Duration kRevocationCheckInterval = Duration::Seconds(1);

bool FetchesRecords(ApiKey key) { return key == ApiKey::kFetch || key == ApiKey::kShareFetch; }

// Returns true for the requests that can wait for minutes, because other clients decide when they
// end.
bool WaitsForOthers(ApiKey key) {
  return FetchesRecords(key) || key == ApiKey::kJoinGroup || key == ApiKey::kSyncGroup;
}

CloseReason ReasonOf(const absl::Status& why) {
  switch (ErrorCodeOf(why)) {
    case v1::INVALID_REQUEST:
    case v1::UNSUPPORTED_VERSION:
      return CloseReason::kInvalidRequest;
    case v1::OVERLOADED:
      return CloseReason::kLimit;
    default:
      return CloseReason::kFailedRequest;
  }
}

}  // namespace

KafkaConnection::Running::Running(ConnectionState& state, RequestContext context,
                                  const Arrived& request, MonotonicTime now)
    : key(static_cast<ApiKey>(request.header.api_key)),
      start(now),
      is_bare_token(state.sasl.has_bare_tokens),
      exchange(state, std::move(context), request.header.api_version, request.bytes) {}

KafkaConnection::KafkaConnection(const Shared& shared, std::string listener,
                                 std::unique_ptr<ServerStream> stream, OnEnd on_end)
    : shared_(shared),
      stream_(std::move(stream)),
      on_end_(std::move(on_end)),
      state_(shared.environment,
             {.listener = std::move(listener), .peer = stream_->peer(), .is_kafka = true}),
      last_request_ended_(Now()),
      produces_again_at_(Now()) {}

KafkaConnection::~KafkaConnection() {
  if (throttle_timer_) shared_.environment.executor.Cancel(*throttle_timer_);
  if (certificate_timer_) shared_.environment.executor.Cancel(*certificate_timer_);
}

MonotonicTime KafkaConnection::idle_since() const {
  return running_.empty() && !throttle_timer_
             ? std::max(last_request_ended_, state_.share_locks_end)
             : MonotonicTime::Never();
}

std::string KafkaConnection::DescribeClient() const {
  const RequestContext& client = state_.access.client();
  if (client.client_id.empty()) return absl::StrCat("the client at ", client.peer);
  return absl::StrCat("the client \"", Printable(client.client_id), "\" at ", client.peer);
}

void KafkaConnection::OnMessage(Buffer frame) {
  if (state_.sasl.has_failed) return;
  if (state_.sasl.has_bare_tokens) frame = RequestOfBareToken(frame);
  Arrived request;
  request.bytes = frame.size();
  request.time = Now();
  request.reader = std::make_unique<Reader>(std::move(frame));
  const absl::Status readable = ReadHeader(request);
  const auto& id = request.header.client_id;
  if (id && !has_fetched_ && *id != state_.access.client().client_id) {
    state_.access.SetClientId(ToValidUtf8(id->substr(0, kMaxClientIdBytes)));
  }
  has_fetched_ = has_fetched_ || FetchesRecords(static_cast<ApiKey>(request.header.api_key));
  if (!readable.ok()) return End(CloseReason::kInvalidRequest, readable);
  if (const absl::Status proved = ReadProof(); !proved.ok()) return End(ReasonOf(proved), proved);
  arrived_bytes_ += request.bytes;
  arrived_.push_back(std::move(request));
  Advance();
}

absl::Status KafkaConnection::ReadHeader(Arrived& request) const {
  RETURN_IF_ERROR(ReadRequestHeader(*request.reader, request.header));
  const RequestHeader& header = request.header;
  const auto key = static_cast<ApiKey>(header.api_key);
  if (key == ApiKey::kApiVersions) return absl::OkStatus();
  request.api = shared_.apis.Find(key);
  const std::string name = absl::StrCat(ApiName(key), " (API key ", header.api_key, ")");
  if (request.api == nullptr) {
    return MakeError(v1::UNSUPPORTED_VERSION, "Conclave does not serve the request ", name,
                     "; docs/kafka.md lists the features that are missing");
  }
  const Api& api = *FindApi(header.api_key);
  if (api.HasVersion(header.api_version)) return absl::OkStatus();
  return MakeError(v1::UNSUPPORTED_VERSION, "the client has sent version ", header.api_version,
                   " of ", name, ", but the broker serves the versions ", api.min_version, " to ",
                   api.max_version, ". Let the client ask for the versions, or upgrade it");
}

void KafkaConnection::OnHalfClose() {
  has_client_closed_ = true;
  Advance();
}

void KafkaConnection::OnClosed(absl::Status status) {
  const bool is_by_client = status.ok() || ErrorCodeOf(status) == v1::NETWORK_EXCEPTION;
  End(is_by_client ? std::nullopt : std::optional(ReasonOf(status)), status);
}

void KafkaConnection::End(std::optional<CloseReason> reason, const absl::Status& why) {
  if (reason) state_.access.CountError();
  state_.access.FlushCounts();
  std::exchange(on_end_, nullptr)(reason, why);
}

void KafkaConnection::Advance() {
  for (;;) {
    if (!running_.empty() && running_.front().response->is_ready()) {
      if (const absl::Status why = FinishFirst(); !why.ok()) return End(ReasonOf(why), why);
    } else if (has_client_closed_ && !running_.empty() && WaitsForOthers(running_.front().key)) {
      AbandonFirst();
    } else if (running_.empty() && !arrived_.empty() && IsGivenUp(arrived_.front())) {
      return End(CloseReason::kLimit,
                 MakeError(v1::OVERLOADED,
                           "its request has timed out while the client was over its quota, and was "
                           "not executed. Let the client send less, or raise its quota"));
    } else if (!arrived_.empty() && MayStart(arrived_.front()) && !Throttle(arrived_.front())) {
      if (const absl::Status why = CheckLogin(arrived_.front()); !why.ok())
        return End(ReasonOf(why), why);
      Arrived request = std::move(arrived_.front());
      arrived_.pop_front();
      arrived_bytes_ -= request.bytes;
      StartRequest(std::move(request));
    } else {
      break;
    }
  }
  UpdateReading();
  // A request that runs alone keeps its bytes until it ends.
  const bool runs_alone = !running_.empty() && running_.back().exchange.runs_alone();
  const size_t held = arrived_bytes_ + (runs_alone ? running_.back().exchange.request_bytes() : 0);
  if (held != held_bytes_) shared_.on_held(*this, std::exchange(held_bytes_, held));
}

// The later requests still run, because a producer with acks=0 closes its connection at once.
void KafkaConnection::AbandonFirst() {
  running_bytes_ -= running_.front().exchange.request_bytes();
  running_.pop_front();
  state_.fetches.Cancel();
  state_.share_session.reset();
  sends_responses_ = false;
}

absl::Status KafkaConnection::FinishFirst() {
  Running& first = running_.front();
  const KafkaExchange& exchange = first.exchange;
  last_request_ended_ = Now();
  shared_.statistics.Finished(first.key, last_request_ended_ - first.start, exchange.first_error());
  RETURN_IF_ERROR(exchange.close_reason());
  if (exchange.first_error() != ErrorCode::kNone) state_.access.CountError();
  if (first.key == ApiKey::kProduce)
    produces_again_at_ = last_request_ended_ + state_.access.ThrottleTime(first.key);
  if (first.is_bare_token && state_.sasl.has_failed)
    return MakeError(v1::AUTHENTICATION_FAILED, "its login has failed");
  if (exchange.has_response() && sends_responses_) {
    stream_->Send(first.is_bare_token ? BareTokenOfResponse(first.response->Take())
                                      : first.response->Take());
  }
  if (state_.sasl.has_failed) stream_->Finish(absl::OkStatus());
  if (first.key == ApiKey::kSaslAuthenticate && !state_.sasl.principal.empty())
    stream_->MarkLoggedIn();
  running_bytes_ -= exchange.request_bytes();
  running_.pop_front();
  return state_.CountMemory();
}

bool KafkaConnection::MayStart(const Arrived& request) const {
  if (stream_->pending_bytes() > 0 || state_.sasl.has_failed) return false;
  if (running_.empty()) return true;
  // The client will repeat a refused request on a new connection. No batch may overtake it.
  if (!running_.back().exchange.close_reason().ok()) return false;
  return request.api != nullptr && request.api->order == ApiTable::Order::kPipelined &&
         !running_.back().exchange.runs_alone() && running_.size() < kMaxRequests &&
         running_bytes_ + request.bytes <= kMaxRequestBytes;
}

// As in KIP-219, a producer first gets its response, and then its connection pauses. Unlike in
// Kafka, new connections cannot exceed the quota without end.
Duration KafkaConnection::ThrottleTime(ApiKey key) {
  const Duration debt = state_.access.ThrottleTime(key);
  if (key != ApiKey::kProduce || debt <= Duration() || !running_.empty()) return debt;
  return std::max(std::min(debt, produces_again_at_ - Now()),
                  debt - KafkaExchange::kLongestProduceThrottle);
}

bool KafkaConnection::IsGivenUp(const Arrived& request) const {
  if (!request.was_throttled) return false;
  if (static_cast<ApiKey>(request.header.api_key) != ApiKey::kProduce) return has_client_closed_;
  // All versions begin with these fields. The handler reports a malformed request.
  Reader front = *request.reader;
  std::optional<std::string> transactional_id;
  int16_t acks = 0;
  int32_t timeout_ms = 0;
  front.NullableString("transactional_id", /*allow_null=*/true, transactional_id);
  front.Fixed("acks", acks);
  front.Fixed("timeout_ms", timeout_ms);
  // The end of a connection is not visible while unread requests fill the socket.
  const bool is_late =
      Now() >= request.time + std::max(TimeoutOf(timeout_ms), kShortestProduceTimeout);
  return acks != 0 && (has_client_closed_ || is_late);
}

bool KafkaConnection::Throttle(Arrived& request) {
  if (throttle_timer_) return true;
  const auto key = static_cast<ApiKey>(request.header.api_key);
  const Duration wait = std::max(ThrottleTime(key), state_.access.PauseBefore(key, Now()));
  if (wait <= Duration()) return false;
  request.was_throttled = true;
  throttle_timer_ =
      shared_.environment.executor.PostAfter(std::min(wait, kLongestThrottlePause), [this] {
        throttle_timer_.reset();
        Advance();
      });
  return true;
}

absl::Status KafkaConnection::ReadProof() {
  security::Authenticator* const authenticator = shared_.environment.authenticator;
  if (std::exchange(has_read_proof_, true) || authenticator == nullptr) return absl::OkStatus();
  const PeerProof proof = stream_->proof();
  state_.sasl.is_encrypted = proof.is_encrypted;
  ASSIGN_OR_RETURN(Login login, authenticator->FromCertificate(proof, state_.access.client()));
  if (login.proof != Login::Proof::kNone) stream_->MarkLoggedIn();
  state_.access.SetLogin(std::move(login));
  if (proof.certificate != nullptr) WatchCertificate(proof.certificate);
  return absl::OkStatus();
}

void KafkaConnection::WatchCertificate(std::shared_ptr<const PeerCertificate> certificate) {
  certificate_timer_ =
      shared_.environment.executor.PostAfter(kRevocationCheckInterval, [this, certificate] {
        certificate_timer_.reset();
        const absl::Status valid = shared_.environment.authenticator->CheckNotRevoked(*certificate);
        if (!valid.ok()) return End(ReasonOf(valid), valid);
        WatchCertificate(certificate);
      });
}

absl::Status KafkaConnection::CheckLogin(const Arrived& request) {
  const auto key = static_cast<ApiKey>(request.header.api_key);
  if (key == ApiKey::kSaslAuthenticate) return absl::OkStatus();
  if (!state_.sasl.mechanism.empty()) {
    return MakeError(v1::INVALID_REQUEST,
                     "the client has sent another request during its login with SASL");
  }
  if (key == ApiKey::kApiVersions || key == ApiKey::kSaslHandshake) return absl::OkStatus();
  const absl::Status login = state_.access.CheckLogin(Now());
  if (ErrorCodeOf(login) != v1::AUTHENTICATION_FAILED) return login;
  if (shared_.environment.sasl_plaintext_listeners.contains(listener())) {
    return MakeError(v1::AUTHENTICATION_FAILED,
                     "the client has not logged in. Set security.protocol=SASL_PLAINTEXT with a "
                     "user and a password");
  }
  return MakeError(v1::AUTHENTICATION_FAILED,
                   "the client has not logged in. Set security.protocol=SASL_SSL with a "
                   "user and a password, or give it a certificate");
}

void KafkaConnection::StartRequest(Arrived request) {
  state_.access.ChargeRequest(static_cast<ApiKey>(request.header.api_key), Now());
  if (request.api == nullptr) {
    last_request_ended_ = Now();
    shared_.statistics.Finished(ApiKey::kApiVersions, Duration(), ErrorCode::kNone);
    if (!sends_responses_) return;
    return stream_->Send(AnswerApiVersions(shared_.apis, state_, request.header, *request.reader));
  }
  RequestContext context = state_.access.client();
  // While the shared memory is full, the broker reads no connection. So it must not count a request
  // that can wait because of its user. The user's own budget counts everything except records
  // (ApiTable::Run()).
  if (static_cast<ApiKey>(request.header.api_key) == ApiKey::kProduce)
    context.memory_share = shared_.memory.Share(request.bytes + kRequestOverheadBytes);
  Running& running = running_.emplace_back(state_, std::move(context), request, Now());
  running_bytes_ += request.bytes;
  if (request.api->order == ApiTable::Order::kAlone) running.exchange.RunAlone();
  running.response.emplace(
      request.api->start(*request.reader, request.header.correlation_id, running.exchange));
  if (!running.response->is_ready()) running.response->OnReady([this] { Advance(); });
}

void KafkaConnection::UpdateReading() {
  // The end of the connection would destroy a produce request that has not called its operation.
  const bool may_hold_records = !running_.empty() && running_.back().key == ApiKey::kProduce &&
                                running_.back().exchange.runs_alone();
  // A client that has closed only its own direction still gets its responses before the end.
  const bool is_finishing =
      has_client_closed_ && (!running_.empty() || stream_->pending_bytes() > 0);
  const bool reading =
      arrived_.empty() && !may_hold_records && !is_finishing && !shared_.memory.is_full();
  if (std::exchange(is_reading_, reading) != reading) stream_->SetReading(reading);
}

}  // namespace conclave::kafka
