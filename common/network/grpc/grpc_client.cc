#include "common/network/grpc/grpc_client.h"

#include <grpc/grpc.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/async_stream.h>
#include <grpcpp/support/async_unary_call.h>

#include <optional>
#include <utility>
#include <vector>

#include "common/base/process/open_descriptors.h"
#include "common/data/config/ip_address.h"
#include "common/network/grpc/completion.h"
#include "common/network/grpc/grpc_convert.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/grpc_stream_end.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/network/sockets/socket_reference.h"
#include "common/network/transport/not_sent.h"

namespace conclave::grpc_transport {

bool CallsInFlight::Add(grpc::ClientContext* context) {
  const MutexLock lock(mutex_);
  if (ending_) return false;
  calls_.insert(context);
  ++held_;
  return true;
}

void CallsInFlight::Remove(std::unique_ptr<grpc::ClientContext> context) {
  {
    const MutexLock lock(mutex_);
    calls_.erase(context.get());
  }
  context.reset();
  const MutexLock lock(mutex_);
  if (--held_ == 0) none_left_.NotifyAll();
}

void CallsInFlight::EndAll() {
  const MutexLock lock(mutex_);
  ending_ = true;
  for (grpc::ClientContext* call : calls_) call->TryCancel();
  while (held_ != 0) none_left_.Wait(mutex_);
}

namespace {

void SetOptions(grpc::ClientContext& context, const CallPath& path, const CallOptions& options,
                const Clock& clock) {
  path.channels.AddHeaders(path.route.kind, context);
  if (!options.caller.empty()) context.AddMetadata(kCallerMetadata, options.caller);
  if (!options.node.empty()) context.AddMetadata(kNodeMetadata, options.node);
  if (options.shard) context.AddMetadata(kShardMetadata, std::to_string(*options.shard));
  if (options.deadline == MonotonicTime::Never()) return;
  const Duration left = options.deadline - clock.Now();
  // Use gRPC's monotonic clock, so that a change of the wall clock does not move the deadline.
  context.set_deadline(gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                                    gpr_time_from_nanos(left.nanoseconds(), GPR_TIMESPAN)));
}

// Returns true if gRPC has passed the call to a connection, so that the server may have received
// it. From then on, gRPC reports the address of the connection as the peer; before, it reports the
// channel's target.
bool WasGivenToConnection(const grpc::ClientContext& context) {
  const std::string peer = context.peer();
  return peer.rfind("ipv4:", 0) == 0 || peer.rfind("ipv6:", 0) == 0 || peer.rfind("unix", 0) == 0;
}

// gRPC reports neither the progress of a message nor its sockets, so this asks the kernel.
uint64_t BytesReceivedFrom(const std::string& peer) {
  if (peer.empty()) return 0;
  const std::string host = HostOfPeer(peer);
  const std::string port = peer.substr(peer.rfind(':'));
  uint64_t bytes = 0;
  for (const int descriptor : OpenDescriptors().value_or(std::vector<int>())) {
    const std::string other = PeerOf(descriptor);
    if (other.ends_with(port) && HostOfPeer(other) == host)
      bytes += SocketReference(descriptor).ReceivedBytes();
  }
  return bytes;
}

// Converts the result of a call that has ended. MarkNotSent() marks an error if the server cannot
// have received the call.
absl::Status ResultOf(const grpc::Status& status, const CallPath& path,
                      const grpc::ClientContext& context) {
  absl::Status result = FromGrpcStatus(status, path.endpoint);
  if (result.ok()) return result;
  if (context.GetServerTrailingMetadata().contains(kNodeMetadata))
    return path.channels.OnWrongNode(path.endpoint, result);
  if (!WasGivenToConnection(context)) result = MarkNotSent(std::move(result));
  return path.channels.OnFailed(path.endpoint, path.route.kind, std::move(result));
}

// Registers a call with the transport for as long as this object exists.
class CountedCall {
 public:
  explicit CountedCall(CallsInFlight& calls)
      : calls_(calls), may_begin_(calls.Add(context_.get())) {}
  ~CountedCall() {
    if (may_begin_) calls_.Remove(std::move(context_));
  }
  CountedCall(const CountedCall&) = delete;
  CountedCall& operator=(const CountedCall&) = delete;

  // Returns false if the transport is ending.
  bool may_begin() const { return may_begin_; }
  grpc::ClientContext& context() { return *context_; }

 private:
  CallsInFlight& calls_;
  std::unique_ptr<grpc::ClientContext> context_ = std::make_unique<grpc::ClientContext>();
  const bool may_begin_;
};

class ClientEnd : public StreamEnd {
 public:
  ClientEnd(CallPath path, Executor& executor, StreamHandler* handler)
      : StreamEnd(&executor), path_(std::move(path)) {
    handler_ = handler;
  }

  void Begin(const std::string& method, const CallOptions& options) {
    const MutexLock lock(mutex_);
    auto call = std::make_shared<Call>(path_.calls);
    if (!call->may_begin()) {
      ending_ = over_ = true;
      PostClosed(MarkNotSent(absl::CancelledError("this node is stopping")));
      return;
    }
    self_ = shared_from_this();
    call_ = call.get();
    held_call_ = std::move(call);
    SetOptions(call_->context(), path_, options, executor_->clock());
    grpc::GenericStub stub(std::move(path_.route.channel));
    call_->stream = stub.PrepareCall(&call_->context(), method, &path_.queue);
    OperationStarted();
    call_->stream->StartCall(begun_.tag());
  }

  void HalfClose() {
    const MutexLock lock(mutex_);
    if (!CanWrite()) return;
    half_closed_ = true;
    Advance();
  }

  // Returns the server's address in gRPC's form; empty if the call has no connection.
  std::string Peer() const {
    const MutexLock lock(mutex_);
    if (!sending_ || ending_ || !WasGivenToConnection(call_->context())) return "";
    return call_->context().peer();
  }

  void Abandon() {
    handler_ = nullptr;
    const MutexLock lock(mutex_);
    abandoned_ = true;
    if (over_) return;
    call_->context().TryCancel();
    ending_ = true;
    Advance();
  }

 private:
  struct Call : CountedCall {
    using CountedCall::CountedCall;
    // Destroy the stream before the context, which owns its memory.
    ~Call() { stream.reset(); }
    std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream;
  };

  grpc::CompletionQueue& completion_queue() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return path_.queue;
  }
  void StartRead(grpc::ByteBuffer* into, void* tag) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    call_->stream->Read(into, tag);
  }
  void StartWrite(const grpc::ByteBuffer& message, void* tag) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    call_->stream->Write(message, tag);
  }
  void ReadsEnded() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { ending_ = true; }
  bool CanWrite() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return !ending_ && !half_closed_ && !write_failed();
  }
  bool CanRead() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return !ending_; }
  bool Over() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return over_; }

  void Advance() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    // A failed write does not end the call. The client still reads what the server sent before, and
    // the end of the reads ends the call.
    //
    // gRPC 1.51 does not allow Finish during a read that may still receive the initial metadata.
    // That read returns when the call has ended or is cancelled.
    if (ending_ && !over_ && start_completed_ && !reading_now()) {
      over_ = true;
      DropQueue();
      OperationStarted();
      call_->stream->Finish(&status_, finished_.tag());
    }
    if (half_closed_ && sending_ && !over_ && !anything_to_write() && !writes_done_) {
      writes_done_ = true;
      OperationStarted();
      call_->stream->WritesDone(writes_ended_.tag());
    }
  }

  void Ended() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    absl::Status result = ResultOf(status_, path_, call_->context());
    call_ = nullptr;
    PostClosed(std::move(result));
  }

  void OnBegun(bool ok) {
    const CompletionScope scope(*this);
    OperationEnded();
    start_completed_ = true;
    if (ok) {
      sending_ = receiving_ = true;
      MaybeRead();
      MaybeWrite();
    } else {
      ending_ = true;
    }
    Advance();
    ReleaseIfDone();
  }

  void OnOperationEnded(bool) {
    const CompletionScope scope(*this);
    OperationEnded();
    ReleaseIfDone();
  }

  CallPath path_ ABSL_GUARDED_BY(mutex_);
  // The call, which `held_call_` owns. nullptr after the end of the call.
  Call* call_ ABSL_GUARDED_BY(mutex_) = nullptr;
  grpc::Status status_ ABSL_GUARDED_BY(mutex_);
  bool start_completed_ ABSL_GUARDED_BY(mutex_) = false;
  bool half_closed_ ABSL_GUARDED_BY(mutex_) = false;
  bool writes_done_ ABSL_GUARDED_BY(mutex_) = false;
  // True if no more messages will be read or written. The final status is requested as soon as gRPC
  // allows it.
  bool ending_ ABSL_GUARDED_BY(mutex_) = false;
  bool over_ ABSL_GUARDED_BY(mutex_) = false;
  MemberCompletion<ClientEnd> begun_{this, &ClientEnd::OnBegun};
  MemberCompletion<ClientEnd> writes_ended_{this, &ClientEnd::OnOperationEnded};
  MemberCompletion<ClientEnd> finished_{this, &ClientEnd::OnOperationEnded};
};

class GrpcClientStream : public ClientStream {
 public:
  explicit GrpcClientStream(std::shared_ptr<ClientEnd> end) : end_(std::move(end)) {}
  ~GrpcClientStream() override { end_->Abandon(); }
  void Send(Buffer message) override { end_->Send(message); }
  size_t pending_bytes() const override { return end_->pending_bytes(); }
  void SetReading(bool reading) override { end_->SetReading(reading); }
  void HalfClose() override { end_->HalfClose(); }
  uint64_t ReceivedFromServer() const override { return BytesReceivedFrom(end_->Peer()); }

 private:
  const std::shared_ptr<ClientEnd> end_;
};

// A unary call. The object deletes itself when the call has ended.
class UnaryCall final : public Completion {
 public:
  UnaryCall(CallPath path, Executor& executor, Transport::CallDone done, int attempt = 1)
      : path_(std::move(path)),
        executor_(executor),
        done_(std::move(done)),
        attempt_(attempt),
        call_(path_.calls) {}

  void Begin(const std::string& method, const Buffer& request, const CallOptions& options) {
    if (!call_.may_begin()) {
      Answer(MarkNotSent(absl::CancelledError("this node is stopping")));
      delete this;
      return;
    }
    if (path_.channels.may_change_kind() && attempt_ < kMaxAttempts)
      request_ = {method, request, options};
    SetOptions(call_.context(), path_, options, executor_.clock());
    grpc::GenericStub stub(std::move(path_.route.channel));
    reader_ = stub.PrepareUnaryCall(&call_.context(), method, ToByteBuffer(request), &path_.queue);
    reader_->StartCall();
    // This must be the last statement: the call may end at once, which destroys this object.
    reader_->Finish(&response_, &status_, static_cast<Completion*>(this));
  }

  void OnCompleted(bool) override {
    {
      const LendingScope lend(executor_);
      if (status_.ok()) {
        Answer(FromByteBuffer(response_));
      } else {
        RepeatOrAnswer(ResultOf(status_, path_, call_.context()));
      }
    }
    // The transport may be destroyed as soon as this call is deleted.
    delete this;
  }

 private:
  // A call may change from TLS to plain text and back to TLS.
  static constexpr int kMaxAttempts = 3;

  struct Request {
    std::string method;
    Buffer payload;
    CallOptions options;
  };

  // Repeats a call that the server has not executed, if the channel has changed between TLS and
  // plain text.
  void RepeatOrAnswer(absl::Status error) {
    const bool used_tls = path_.route.kind == Route::Kind::kTls;
    if (!request_ || !WasNotSent(error) || path_.channels.UsesTls(path_.endpoint) == used_tls)
      return Answer(std::move(error));
    CallPath path = path_;
    path.route = path.channels.Get(path.endpoint, request_->options.connection);
    auto* const next = new UnaryCall(std::move(path), executor_, std::move(done_), attempt_ + 1);
    next->Begin(request_->method, request_->payload, request_->options);
  }

  void Answer(absl::StatusOr<Buffer> result) {
    executor_.Post([done = std::move(done_), result = std::move(result)]() mutable {
      done(std::move(result));
    });
  }

  CallPath path_;
  Executor& executor_;
  Transport::CallDone done_;
  const int attempt_;
  // It is kept only if the call may be repeated.
  std::optional<Request> request_;
  grpc::ByteBuffer response_;
  grpc::Status status_;
  CountedCall call_;
  // Declared after `call_`, so that it is destroyed first: its memory belongs to the call's
  // context.
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader_;
};

}  // namespace

std::unique_ptr<ClientStream> OpenGrpcStream(CallPath path, const std::string& method,
                                             const CallOptions& options, Executor& executor,
                                             StreamHandler* handler) {
  auto end = std::make_shared<ClientEnd>(std::move(path), executor, handler);
  end->Begin(method, options);
  return std::make_unique<GrpcClientStream>(std::move(end));
}

void StartGrpcCall(CallPath path, const std::string& method, const Buffer& request,
                   const CallOptions& options, Executor& executor, Transport::CallDone done) {
  auto* const call = new UnaryCall(std::move(path), executor, std::move(done));
  call->Begin(method, request, options);
}

}  // namespace conclave::grpc_transport
