#include "tools/cli/restart/process_watch.h"

#include <atomic>
#include <chrono>
#include <future>
#include <utility>

#include "common/base/buffer/buffer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"

namespace conclave::tools {

// Each watch has its own transport, so that it never waits for gRPC's pause after an earlier
// connection has failed.
class ProcessWatch::Stream : private StreamHandler {
 public:
  Stream(const ClientSecurity& security, const std::string& address, const std::string& node)
      : executor_(clock_, {.name = "watch"}),
        transport_(std::make_unique<GrpcTransport>(security)) {
    executor_.Post([this, address, node] {
      stream_ = transport_->OpenStream(address, "/grpc.health.v1.Health/Watch", {.node = node},
                                       executor_, this);
      // An empty request asks about the whole server.
      stream_->Send(Buffer());
    });
  }

  ~Stream() override {
    std::promise<void> closed;
    executor_.Post([this, &closed] {
      stream_.reset();
      closed.set_value();
    });
    closed.get_future().wait();
    // The executor must outlive the transport, whose destruction waits for gRPC.
    transport_.reset();
    executor_.Stop();
  }

  std::future<absl::Status> first_event() { return first_event_.get_future(); }
  bool has_ended() const { return has_ended_; }

 private:
  void OnMessage(Buffer) override { SetFirstEvent(absl::OkStatus()); }
  void OnClosed(absl::Status status) override {
    has_ended_ = true;
    SetFirstEvent(status.ok() ? MakeError(v1::NETWORK_EXCEPTION, "it has closed the stream")
                              : std::move(status));
  }
  void SetFirstEvent(absl::Status status) {
    if (!std::exchange(had_event_, true)) first_event_.set_value(std::move(status));
  }

  SystemClock clock_;
  ThreadExecutor executor_;
  std::unique_ptr<GrpcTransport> transport_;
  // Only the executor uses these two members.
  std::unique_ptr<ClientStream> stream_;
  bool had_event_ = false;
  std::promise<absl::Status> first_event_;
  std::atomic<bool> has_ended_ = false;
};

ProcessWatch::ProcessWatch(const ClientSecurity& security, const std::string& address,
                           const std::string& node)
    : stream_(std::make_unique<Stream>(security, address, node)) {}

ProcessWatch::~ProcessWatch() = default;

absl::Status ProcessWatch::WaitForAnswer(Duration timeout) {
  auto event = stream_->first_event();
  if (event.wait_for(std::chrono::nanoseconds(timeout.nanoseconds())) ==
      std::future_status::ready) {
    return event.get();
  }
  return MakeError(v1::REQUEST_TIMED_OUT, "it has not answered in time");
}

bool ProcessWatch::HasEnded() const { return stream_->has_ended(); }

}  // namespace conclave::tools
