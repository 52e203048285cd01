#ifndef CONCLAVE_COMMON_NETWORK_RPC_RECONNECTING_STREAM_H_
#define CONCLAVE_COMMON_NETWORK_RPC_RECONNECTING_STREAM_H_

#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/transfer_meter.h"
#include "common/network/transport/transport.h"

namespace conclave {

// A client's stream that is opened again after it has ended. The pauses between the attempts grow
// and have a random part, so that many clients do not return to a restarted server at the same
// time. The owner chooses the endpoint for each attempt and sends the first message.
//
// All methods must be called on the executor, and the handler is called there. The handler may call
// all methods, and may destroy the object. Destroy it on the executor, or after the executor has
// stopped. All references must outlive it.
template <class Out, class In>
class ReconnectingStream : private MessageHandler<In> {
 public:
  // OnClosed() reports that the open stream has ended by itself, and why. OnMayOpen() follows after
  // a pause, unless Open() or Close() is called before.
  class Handler : public MessageHandler<In> {
   public:
    // Called when the reconnect backoff has passed. The handler calls Open(), now or later.
    virtual void OnMayOpen() = 0;
  };

  struct Options {
    Duration first_pause = Duration::Milliseconds(20);
    Duration longest_pause = Duration::Milliseconds(500);
    // If no message arrives for this time, the stream ends with REQUEST_TIMED_OUT. It waits longer
    // while data arrives from the server, because a large message may be crossing a slow link.
    Duration silence_limit = Duration::Infinite();
    // True if every message proves that the peer works, and therefore resets the reconnect backoff.
    // Otherwise the owner calls ResetPause().
    bool message_resets_pause = true;
    CallOptions call = {};
  };

  // `random` must be a generator for this stream alone (Random::Fork).
  ReconnectingStream(const Method<Out, In>& method, Options options, Transport& transport,
                     Executor& executor, const Random& random, Handler& handler)
      : method_(method),
        options_(options),
        transport_(transport),
        executor_(executor),
        random_(random),
        handler_(handler),
        backoff_(options.first_pause, options.longest_pause) {}

  ~ReconnectingStream() override { CancelTimers(); }

  // Opens a stream to `endpoint` and replaces the current one. Cancels the reconnect backoff. If
  // `node` is set, only that node may accept the stream.
  void Open(const std::string& endpoint, std::string node = "") {
    Close();
    endpoint_ = endpoint;
    RestartSilence();
    CallOptions call = options_.call;
    call.node = std::move(node);
    stream_ = std::make_unique<TypedClientStream<Out, In>>(
        transport_, endpoint, method_, call, executor_, static_cast<MessageHandler<In>*>(this));
    ArmSilenceTimer();
  }

  // Closes the stream and cancels the reconnect backoff. The handler is not called again until the
  // next Open().
  void Close() {
    CancelTimers();
    pausing_ = false;
    stream_.reset();
  }

  // Closes the stream without calling OnClosed(), and schedules OnMayOpen() after the reconnect
  // backoff. Does nothing if the backoff is already running.
  void ReconnectLater() {
    if (pausing_) return;
    Close();
    pausing_ = true;
    pause_timer_ = executor_.PostAfter(backoff_.Next(random_), [this] {
      pausing_ = false;
      handler_.OnMayOpen();
    });
  }

  // Resets the reconnect backoff to Options::first_pause.
  void ResetPause() { backoff_.Reset(); }

  bool is_open() const { return stream_ != nullptr; }
  // Returns true between the end of a stream and OnMayOpen().
  bool is_pausing() const { return pausing_; }
  // Returns true if a message is overdue, but data is still arriving.
  bool is_transferring() const { return is_transferring_; }
  // The endpoint of the last Open().
  const std::string& endpoint() const { return endpoint_; }

  // These methods forward to the underlying TypedClientStream, which must be open.
  void Send(const Out& message) { stream_->Send(message); }
  void HalfClose() { stream_->HalfClose(); }
  void SetReading(bool reading) { stream_->SetReading(reading); }
  size_t pending_bytes() const { return stream_->pending_bytes(); }
  uint64_t ReceivedFromServer() const { return stream_->ReceivedFromServer(); }

 private:
  // The longest wait for a message while bytes keep arriving from the server. The wait needs a
  // limit, because those bytes may belong to other calls.
  static constexpr Duration kLongestTransfer = Duration::Seconds(600);

  void OnMessage(In message) override {
    RestartSilence();
    if (options_.message_resets_pause) ResetPause();
    handler_.OnMessage(std::move(message));
  }
  void OnDrained() override { handler_.OnDrained(); }
  void OnClosed(absl::Status status) override {
    // Start the backoff first, because the handler may reopen the stream or destroy this object.
    ReconnectLater();
    handler_.OnClosed(std::move(status));
  }

  void RestartSilence() {
    last_message_at_ = executor_.clock().Now();
    meter_ = {};
    is_transferring_ = false;
  }

  // Schedules the check for a silent server. After half of `silence_limit`, the timer samples the
  // count of received bytes. At the full limit, it checks whether the count has grown.
  void ArmSilenceTimer() {
    if (options_.silence_limit == Duration::Infinite()) return;
    const MonotonicTime from = meter_.has_sample() ? executor_.clock().Now() : last_message_at_;
    const Duration wait = is_transferring_ ? options_.silence_limit : options_.silence_limit / 2;
    silence_timer_ = executor_.PostAt(from + wait, [this, heard_at = last_message_at_] {
      if (last_message_at_ > heard_at) return ArmSilenceTimer();
      const Duration silence = executor_.clock().Now() - last_message_at_;
      const bool is_first = !meter_.has_sample();
      is_transferring_ = meter_.Sample(ReceivedFromServer()) && silence < kLongestTransfer;
      if (is_first || is_transferring_) return ArmSilenceTimer();
      OnClosed(MakeError(v1::REQUEST_TIMED_OUT, endpoint_, " has sent nothing for ",
                         options_.silence_limit.milliseconds(), " ms"));
    });
  }

  void CancelTimers() {
    executor_.Cancel(pause_timer_);
    executor_.Cancel(silence_timer_);
  }

  const Method<Out, In> method_;
  const Options options_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  Handler& handler_;
  Backoff backoff_;
  std::unique_ptr<TypedClientStream<Out, In>> stream_;
  std::string endpoint_;
  MonotonicTime last_message_at_;
  TransferMeter meter_;
  bool is_transferring_ = false;
  bool pausing_ = false;
  TimerId pause_timer_;
  TimerId silence_timer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_RECONNECTING_STREAM_H_
