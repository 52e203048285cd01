#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_STREAM_END_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_STREAM_END_H_

#include <grpcpp/completion_queue.h>
#include <grpcpp/support/byte_buffer.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/budget/connection_memory_limiter.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/network/grpc/completion.h"
#include "common/network/transport/transport.h"

namespace conclave::grpc_transport {

// The common part of both ends of a gRPC stream. It queues messages, because gRPC allows only one
// write at a time, reads messages, and passes them from the poller threads to the handler on its
// executor.
//
// Lifetime: the object exists until both gRPC and the user have released it. `self_` is gRPC's
// reference. It is released, together with the call, when all started operations have completed and
// no new one will start.
//
// Locking: Operations are started under the lock, which is safe because gRPC never reports a
// completion from within the call that starts the operation. Tasks are posted under the lock, too,
// so that none reaches the executor after Abandon() has returned.
class StreamEnd : public std::enable_shared_from_this<StreamEnd> {
 public:
  void Send(const Buffer& message);
  size_t pending_bytes() const;
  void SetReading(bool reading);

 protected:
  // Locks the stream end while a gRPC completion is handled. Afterwards the poller thread may run
  // the executor's tasks (see LendingScope), and this scope keeps the call alive meanwhile. So once
  // all calls have ended, no poller thread is inside an executor.
  class ABSL_SCOPED_LOCKABLE CompletionScope {
   public:
    explicit CompletionScope(StreamEnd& end) ABSL_EXCLUSIVE_LOCK_FUNCTION(end.mutex_)
        : alive_(end.shared_from_this()),
          call_(end.held_call_),
          lend_(end.executor_),
          lock_(end.mutex_) {}
    ~CompletionScope() ABSL_UNLOCK_FUNCTION() {}

   private:
    const std::shared_ptr<StreamEnd> alive_;
    const std::shared_ptr<void> call_;
    const LendingScope lend_;
    const MutexLock lock_;
  };

  // `executor` may be nullptr until the method of the call is known. Nothing is posted before that.
  explicit StreamEnd(Executor* executor) : executor_(executor) {}
  virtual ~StreamEnd() = default;

  virtual grpc::CompletionQueue& completion_queue() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Starts a gRPC read or write.
  virtual void StartRead(grpc::ByteBuffer* into, void* tag)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  virtual void StartWrite(const grpc::ByteBuffer& message, void* tag)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Returns false if the handler must not get this message. The stream must then end.
  virtual bool AcceptMessage(const grpc::ByteBuffer&) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return true;
  }
  // Called when no further read can succeed.
  virtual void ReadsEnded() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Starts the operations that end the stream (WritesDone, Finish) when they are due. Called after
  // each completed operation and when the user ends the stream.
  virtual void Advance() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Return true if another message may be queued or read.
  virtual bool CanWrite() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  virtual bool CanRead() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Returns true if the last operation of the call has been started.
  virtual bool Over() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;
  // Called after the last operation has completed. After this method returns, the call is not used
  // any more.
  virtual void Ended() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) = 0;

  // Starts a read, unless a read is running, the user has stopped reading, too many received bytes
  // wait for the handler, or the stream has ended.
  void MaybeRead() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void MaybeWrite() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool reading_now() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return read_running_; }
  bool write_failed() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { return write_failed_; }
  bool anything_to_write() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return write_running_ || !queue_.empty();
  }
  // From now on, charges the memory of the call and its queued messages to the connection of
  // `peer`.
  void CountMemoryFor(const std::string& peer, size_t header_bytes)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Discards all messages that have not been passed to gRPC.
  void DropQueue() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Count the operations that have been passed to gRPC and have not completed.
  void OperationStarted() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { ++operations_; }
  void OperationEnded() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) { --operations_; }
  // Releases gRPC's reference if no operation is running and none will be started.
  void ReleaseIfDone() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  template <class Call>
  void PostToHandler(Call call) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (abandoned_) return;
    executor_->Post([self = this->shared_from_this(), call = std::move(call)]() mutable {
      if (self->handler_ != nullptr) call(*self, *self->handler_);
    });
  }
  void PostClosed(absl::Status status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  // The executor of the stream's handler. Set once, before the first read or write starts. It has
  // no ABSL_GUARDED_BY, because CompletionScope reads it before it locks.
  Executor* executor_;
  // `handler_` and `closed_before_start_` are used only on the executor, so the lock does not guard
  // them.
  StreamHandler* handler_ = nullptr;
  std::optional<absl::Status> closed_before_start_;
  // The server's method table, which owns the handlers of unary calls; empty for a client's stream.
  // The task that calls OnClosed() keeps the table alive, so no other thread destroys the handler.
  std::weak_ptr<const void> handler_owner_;

  mutable Mutex mutex_;
  // Keeps this object alive while gRPC uses it. The call is destroyed by the last thread that
  // handles one of its completions.
  std::shared_ptr<StreamEnd> self_ ABSL_GUARDED_BY(mutex_);
  // Keeps the gRPC call alive. Written under the lock, but never while an operation is running. It
  // has no ABSL_GUARDED_BY, because the completion of an operation reads it before it locks.
  std::shared_ptr<void> held_call_;
  // True if messages may be passed to gRPC.
  bool sending_ ABSL_GUARDED_BY(mutex_) = false;
  // True if the handler is ready for messages.
  bool receiving_ ABSL_GUARDED_BY(mutex_) = false;
  bool abandoned_ ABSL_GUARDED_BY(mutex_) = false;
  bool closed_posted_ ABSL_GUARDED_BY(mutex_) = false;

 private:
  void OnRead(bool ok);
  void OnWritten(bool ok);
  // Starts to write the first message of the queue.
  void BeginWrite() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void FinishWrite(bool ok) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Delivered(size_t size);
  void UpdateCharge() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  // The number of running operations. It may be negative for a moment, because the completion of an
  // operation may be counted before its start.
  int64_t operations_ ABSL_GUARDED_BY(mutex_) = 0;
  bool reading_ ABSL_GUARDED_BY(mutex_) = true;
  bool read_running_ ABSL_GUARDED_BY(mutex_) = false;
  bool reads_ended_ ABSL_GUARDED_BY(mutex_) = false;
  size_t undelivered_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  grpc::ByteBuffer read_buffer_ ABSL_GUARDED_BY(mutex_);
  std::deque<grpc::ByteBuffer> queue_ ABSL_GUARDED_BY(mutex_);
  bool write_running_ ABSL_GUARDED_BY(mutex_) = false;
  MonotonicTime last_write_ ABSL_GUARDED_BY(mutex_);
  bool write_failed_ ABSL_GUARDED_BY(mutex_) = false;
  size_t pending_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  mutable bool drain_wanted_ ABSL_GUARDED_BY(mutex_) = false;
  grpc::ByteBuffer write_buffer_ ABSL_GUARDED_BY(mutex_);
  std::optional<ConnectionMemoryLimiter::Charge> charge_ ABSL_GUARDED_BY(mutex_);
  MemberCompletion<StreamEnd> read_{this, &StreamEnd::OnRead};
  MemberCompletion<StreamEnd> written_{this, &StreamEnd::OnWritten};
};

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_STREAM_END_H_
