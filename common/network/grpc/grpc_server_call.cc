#include "common/network/grpc/grpc_server_call.h"

#include <grpc/byte_buffer.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/async_stream.h>

#include <atomic>
#include <chrono>
#include <cstring>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/network/grpc/completion.h"
#include "common/network/grpc/grpc_convert.h"
#include "common/network/grpc/grpc_options.h"
#include "common/network/grpc/grpc_stream_end.h"

namespace conclave::grpc_transport {
namespace {

size_t HeaderBytesOf(const grpc::ServerContext& context) {
  size_t bytes = 0;
  for (const auto& [name, value] : context.client_metadata()) bytes += name.size() + value.size();
  return bytes;
}

MonotonicTime DeadlineOf(const grpc::ServerContext& context, const Clock& clock) {
  const auto deadline = context.deadline();
  if (deadline == std::chrono::system_clock::time_point::max()) return MonotonicTime::Never();
  const auto left = deadline - std::chrono::system_clock::now();
  return clock.Now() +
         Duration::Nanoseconds(std::chrono::duration_cast<std::chrono::nanoseconds>(left).count());
}

std::string CallerOf(const grpc::ServerContext& context) {
  const auto found = context.client_metadata().find(kCallerMetadata);
  if (found == context.client_metadata().end()) return "";
  return std::string(found->second.data(), found->second.size());
}

const ServerMethod& EntryFor(const grpc::ServerContext& context,
                             const std::vector<ServerMethod>& entries) {
  if (entries.size() == 1) return entries.front();
  const auto header = context.client_metadata().find(kShardMetadata);
  uint32_t shard = 0;
  const bool has_shard = header != context.client_metadata().end() &&
                         absl::SimpleAtoi({header->second.data(), header->second.size()}, &shard);
  return entries[ChooseExecutor(entries.size(), has_shard ? std::optional(shard) : std::nullopt,
                                context.peer())];
}

// Only gRPC's C interface shows this. gRPC guarantees that a ByteBuffer is a pointer to its struct.
bool IsCompressed(const grpc::ByteBuffer& message) {
  const grpc_byte_buffer* plain = nullptr;
  static_assert(sizeof message == sizeof(void*));
  std::memcpy(&plain, &message, sizeof message);
  return plain != nullptr && plain->data.raw.compression != GRPC_COMPRESS_NONE;
}

// The server's end of a stream. It is created before the call arrives.
class ServerEnd : public StreamEnd {
 public:
  explicit ServerEnd(CallIntake intake) : StreamEnd(nullptr), intake_(std::move(intake)) {
    handler_owner_ = intake_.methods;
  }

  void Await() {
    const MutexLock lock(mutex_);
    self_ = shared_from_this();
    auto call = std::make_shared<Call>(intake_.calls);
    call_ = call.get();
    held_call_ = std::move(call);
    call_->context->AsyncNotifyWhenDone(ended_.tag());
    OperationStarted();
    const bool requested = intake_.calls.RequestCall([this] {
      intake_.service.RequestCall(&*call_->context, &*call_->stream, &intake_.queue, &intake_.queue,
                                  arrived_.tag());
    });
    if (!requested) EndWait();
  }

  void Start(StreamHandler* handler) {
    handler_ = handler;
    // This may become the last reference to the method table. It must end after `mutex_` is
    // unlocked, because the table's destructor locks the mutex of each open stream.
    const std::shared_ptr<const MethodsByName> methods = intake_.methods.lock();
    const MutexLock lock(mutex_);
    receiving_ = true;
    if (closed_before_start_) {
      closed_posted_ = false;
      PostClosed(*std::exchange(closed_before_start_, std::nullopt));
      return;
    }
    MaybeRead();
  }

  void FinishWith(absl::Status status) {
    const MutexLock lock(mutex_);
    RequestFinish(std::move(status));
  }

  void Abandon() {
    handler_ = nullptr;
    const MutexLock lock(mutex_);
    abandoned_ = true;
    RequestFinish(accepted_
                      ? absl::CancelledError("the server has abandoned the stream")
                      : MakeError(v1::OVERLOADED,
                                  "the node is stopping, or its request queue is full; retry in "
                                  "a moment"));
  }

  // Called on the method's executor, just before the method gets the stream. If the stream is
  // abandoned earlier, the client gets OVERLOADED.
  void Accepted() {
    const MutexLock lock(mutex_);
    accepted_ = true;
  }

  const std::string& peer() const { return peer_; }
  MonotonicTime deadline() const { return deadline_; }
  const std::string& caller() const { return caller_; }
  const PeerProof& proof() const { return proof_; }

  void MarkLoggedIn() {
    is_logged_in_ = true;
    intake_.security->MarkLoggedIn(peer_);
  }

 private:
  // A call of the server. A stopping server waits until all of these have been destroyed.
  struct Call {
    explicit Call(ServerCalls& calls) : counted(calls) { counted.Begin(); }
    ~Call() {
      stream.reset();
      context.reset();
      counted.End();
    }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    ServerCalls& counted;
    std::optional<grpc::GenericServerContext> context{std::in_place};
    std::optional<grpc::GenericServerAsyncReaderWriter> stream{&*context};
  };

  grpc::CompletionQueue& completion_queue() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return intake_.queue;
  }
  void StartRead(grpc::ByteBuffer* into, void* tag) override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    call_->stream->Read(into, tag);
  }
  void StartWrite(const grpc::ByteBuffer& message, void* tag) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    call_->stream->Write(message, tag);
  }
  bool AcceptMessage(const grpc::ByteBuffer& message) override
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (!IsCompressed(message)) return true;
    RequestFinish(MakeError(v1::INVALID_REQUEST,
                            "this server does not accept gRPC's compression of requests. Switch it "
                            "off, and compress the record batches instead"));
    return false;
  }
  void ReadsEnded() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    PostToHandler([](StreamEnd&, StreamHandler& handler) { handler.OnHalfClose(); });
  }
  bool CanWrite() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return !finish_requested_ && !cancelled_ && !write_failed();
  }
  // Returns false for cancelled streams, too, because cancelling also sets `finish_requested_`.
  bool CanRead() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return !finish_requested_; }
  bool Over() const override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return finished_; }

  void Advance() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (!finish_requested_ || finished_ || anything_to_write()) return;
    finished_ = true;
    OperationStarted();
    const bool is_unknown = executor_ == nullptr && finish_status_.ok();
    call_->stream->Finish(is_unknown ? UnknownMethod() : ToGrpcStatus(finish_status_),
                          finish_completed_.tag());
  }

  // Returns gRPC's standard code for an unknown method, as every gRPC server does. The client adds
  // the address of the server to the message.
  grpc::Status UnknownMethod() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return {grpc::StatusCode::UNIMPLEMENTED,
            absl::StrCat("this server has no method ", call_->context->method(),
                         "; server reflection lists its services")};
  }

  void Ended() override ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    call_ = nullptr;
    if (executor_ != nullptr) PostClosed(finish_status_);
  }

  void RequestFinish(absl::Status status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (finish_requested_) return;
    finish_requested_ = true;
    finish_status_ = std::move(status);
    if (!is_logged_in_) intake_.security->CountRefusedCall(peer_);
    Advance();
  }

  void OnArrived(bool ok) {
    const std::shared_ptr<StreamEnd> alive = shared_from_this();
    if (!ok) return OnWaitEnded();
    // The server, its methods and their executors exist for as long as this call is held.
    const std::shared_ptr<void> held = held_call_;
    AwaitCall(intake_);
    absl::StatusOr<PeerProof> proof = intake_.security->ProofOf(*call_->context);
    const std::shared_ptr<const MethodsByName> methods = intake_.methods.lock();
    const auto found = methods->find(call_->context->method());
    if (!proof.ok() || found == methods->end()) return Refuse(proof.status());
    proof_ = *std::move(proof);
    const ServerMethod& method = EntryFor(*call_->context, found->second);
    const LendingScope lend(*method.executor);
    Accept(method);
  }

  // Called if the server stops before a call has arrived. OnEnded() is not called then.
  void OnWaitEnded() {
    const MutexLock lock(mutex_);
    EndWait();
  }

  void EndWait() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    OperationEnded();
    finished_ = true;
    ReleaseIfDone();
  }

  // Ends a call without passing it to a method. If `why` is OK, the error says that the method is
  // unknown.
  void Refuse(absl::Status why) {
    const MutexLock lock(mutex_);
    OperationEnded();
    OperationStarted();
    peer_ = call_->context->peer();
    RequestFinish(std::move(why));
    ReleaseIfDone();
  }

  void Accept(const ServerMethod& method);

  // Called when the call has ended, the client has cancelled it, or the connection is lost.
  void OnEnded(bool) {
    const std::shared_ptr<StreamEnd> alive = shared_from_this();
    const MutexLock lock(mutex_);
    OperationEnded();
    if (call_->context->IsCancelled()) {
      cancelled_ = true;
      DropQueue();
      if (executor_ != nullptr) FinishCancelled();
    }
    ReleaseIfDone();
  }

  void FinishCancelled() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    PostClosed(absl::UnavailableError(absl::StrCat("client ", peer_, " has disconnected")));
    RequestFinish(absl::CancelledError("the client has disconnected"));
    Advance();
  }

  void OnFinishCompleted(bool) {
    const CompletionScope scope(*this);
    OperationEnded();
    ReleaseIfDone();
  }

  const CallIntake intake_;
  // The call, which `held_call_` owns. nullptr after the end of the call. It has no annotation for
  // the same reason as `held_call_`.
  Call* call_ = nullptr;
  // These four are set before the method gets the stream. Reading them needs no lock.
  std::string peer_;
  MonotonicTime deadline_;
  std::string caller_;
  PeerProof proof_;
  std::atomic<bool> is_logged_in_ = false;
  bool accepted_ ABSL_GUARDED_BY(mutex_) = false;
  bool cancelled_ ABSL_GUARDED_BY(mutex_) = false;
  bool finish_requested_ ABSL_GUARDED_BY(mutex_) = false;
  bool finished_ ABSL_GUARDED_BY(mutex_) = false;
  absl::Status finish_status_ ABSL_GUARDED_BY(mutex_);
  MemberCompletion<ServerEnd> arrived_{this, &ServerEnd::OnArrived};
  MemberCompletion<ServerEnd> ended_{this, &ServerEnd::OnEnded};
  MemberCompletion<ServerEnd> finish_completed_{this, &ServerEnd::OnFinishCompleted};
};

class GrpcServerStream : public ServerStream {
 public:
  explicit GrpcServerStream(std::shared_ptr<ServerEnd> end) : end_(std::move(end)) {}
  ~GrpcServerStream() override { end_->Abandon(); }
  void Start(StreamHandler* handler) override { end_->Start(handler); }
  void Send(Buffer message) override { end_->Send(message); }
  size_t pending_bytes() const override { return end_->pending_bytes(); }
  void SetReading(bool reading) override { end_->SetReading(reading); }
  void Finish(absl::Status status) override { end_->FinishWith(std::move(status)); }
  std::string peer() const override { return end_->peer(); }
  MonotonicTime deadline() const override { return end_->deadline(); }
  std::string caller() const override { return end_->caller(); }
  PeerProof proof() const override { return end_->proof(); }
  void MarkLoggedIn() override { end_->MarkLoggedIn(); }
  void Accepted() { end_->Accepted(); }

 private:
  const std::shared_ptr<ServerEnd> end_;
};

void ServerEnd::Accept(const ServerMethod& method) {
  const auto self = std::static_pointer_cast<ServerEnd>(shared_from_this());
  {
    const MutexLock lock(mutex_);
    OperationEnded();
    // Count the notification about the end of the call. OnEnded() may already have received it.
    OperationStarted();
    executor_ = method.executor;
    peer_ = call_->context->peer();
    CountMemoryFor(peer_, HeaderBytesOf(*call_->context));
    deadline_ = DeadlineOf(*call_->context, executor_->clock());
    caller_ = CallerOf(*call_->context);
    sending_ = true;
    // The call may have been cancelled before this.
    if (cancelled_) FinishCancelled();
    ReleaseIfDone();
  }
  auto stream = std::make_unique<GrpcServerStream>(self);
  // Post without holding the lock: if the executor refuses, the stream is abandoned at once.
  const bool taken = method.executor->TryPost(
      [methods = intake_.methods.lock(), &method, stream = std::move(stream)]() mutable {
        stream->Accepted();
        method.accept(std::move(stream));
      });
  if (!taken) {
    FinishWith(MakeError(v1::OVERLOADED, "too many requests are waiting; try again later"));
  }
}

}  // namespace

bool ServerCalls::RequestCall(absl::FunctionRef<void()> request) {
  const ReaderLock lock(request_mutex_);
  if (stopping_) return false;
  request();
  return true;
}

void ServerCalls::Stop() {
  const WriterLock lock(request_mutex_);
  stopping_ = true;
}

void ServerCalls::Begin() {
  const MutexLock lock(mutex_);
  ++count_;
}

void ServerCalls::End() {
  const MutexLock lock(mutex_);
  if (--count_ == 0) none_.NotifyAll();
}

void ServerCalls::WaitForNone() {
  const MutexLock lock(mutex_);
  while (count_ != 0) none_.Wait(mutex_);
}

void AwaitCall(const CallIntake& intake) { std::make_shared<ServerEnd>(intake)->Await(); }

}  // namespace conclave::grpc_transport
