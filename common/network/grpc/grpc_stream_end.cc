#include "common/network/grpc/grpc_stream_end.h"

#include "common/base/budget/grpc_limits.h"
#include "common/network/grpc/grpc_convert.h"
#include "common/network/grpc/immediate_completion.h"

namespace conclave::grpc_transport {
namespace {

// A stream stops reading while more than this many received bytes wait for its handler.
constexpr size_t kMaxUndeliveredBytes = 1 << 20;
// The memory of an open call, and that of a waiting message in addition to its bytes, roughly.
constexpr size_t kCallBytes = 16 << 10;
constexpr size_t kMessageOverheadBytes = 512;
// The calling thread completes a write itself only if the message is small and the stream is not
// busy. Otherwise a poller thread does that.
constexpr size_t kSmallMessageBytes = 32 << 10;
constexpr Duration kBusyWriteInterval = Duration::Microseconds(200);

}  // namespace

void StreamEnd::CountMemoryFor(const std::string& peer, size_t header_bytes) {
  charge_.emplace(GrpcLimits::OfProcess().memory, peer);
  charge_->CountDelivered(header_bytes);
  UpdateCharge();
}

void StreamEnd::UpdateCharge() {
  if (!charge_) return;
  charge_->Set(kCallBytes + undelivered_bytes_ + pending_bytes_ +
               queue_.size() * kMessageOverheadBytes);
}

void StreamEnd::Send(const Buffer& message) {
  const MutexLock lock(mutex_);
  if (!CanWrite()) return;
  pending_bytes_ += message.size();
  queue_.push_back(ToByteBuffer(message));
  UpdateCharge();
  MaybeWrite();
}

size_t StreamEnd::pending_bytes() const {
  const MutexLock lock(mutex_);
  if (pending_bytes_ > 0) drain_wanted_ = true;
  return pending_bytes_;
}

void StreamEnd::SetReading(bool reading) {
  const MutexLock lock(mutex_);
  reading_ = reading;
  MaybeRead();
}

void StreamEnd::MaybeRead() {
  if (!receiving_ || !CanRead() || read_running_ || reads_ended_ || !reading_) return;
  if (undelivered_bytes_ > kMaxUndeliveredBytes) return;
  read_running_ = true;
  OperationStarted();
  StartRead(&read_buffer_, read_.tag());
}

void StreamEnd::OnRead(bool ok) {
  const CompletionScope scope(*this);
  OperationEnded();
  read_running_ = false;
  if (ok && !AcceptMessage(read_buffer_)) {
    read_buffer_.Clear();
  } else if (ok) {
    const size_t size = read_buffer_.Length() + kMessageOverheadBytes;
    undelivered_bytes_ += size;
    if (charge_) charge_->CountDelivered(size);
    UpdateCharge();
    PostToHandler([message = FromByteBuffer(read_buffer_), size](StreamEnd& self,
                                                                 StreamHandler& handler) mutable {
      handler.OnMessage(std::move(message));
      self.Delivered(size);
    });
    read_buffer_.Clear();
    MaybeRead();
  } else {
    reads_ended_ = true;
    ReadsEnded();
  }
  Advance();
  ReleaseIfDone();
}

void StreamEnd::Delivered(size_t size) {
  const MutexLock lock(mutex_);
  undelivered_bytes_ -= size;
  UpdateCharge();
  MaybeRead();
}

void StreamEnd::MaybeWrite() {
  while (sending_ && !Over() && !write_running_ && !queue_.empty()) BeginWrite();
  // Call the handler only if it waits for this. An unnecessary task costs as much as a message.
  if (!anything_to_write() && !write_failed_ && std::exchange(drain_wanted_, false)) {
    PostToHandler([](StreamEnd&, StreamHandler& handler) { handler.OnDrained(); });
  }
}

void StreamEnd::BeginWrite() {
  write_running_ = true;
  write_buffer_.Swap(&queue_.front());
  queue_.pop_front();
  OperationStarted();
  const auto start = [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    StartWrite(write_buffer_, written_.tag());
  };
  const MonotonicTime now = executor_->clock().Now();
  // If writes follow each other closely, a poller thread reports their end. The sender then
  // collects more for its next message, and lets other tasks run in between.
  if (now - std::exchange(last_write_, now) < kBusyWriteInterval ||
      write_buffer_.Length() > kSmallMessageBytes)
    return start();
  if (const auto ok = StartAndTakeCompletion(completion_queue(), written_.tag(), start))
    FinishWrite(*ok);
}

void StreamEnd::FinishWrite(bool ok) {
  OperationEnded();
  write_running_ = false;
  pending_bytes_ -= write_buffer_.Length();
  write_buffer_.Clear();
  UpdateCharge();
  if (ok) return;
  // The stream is broken. The cause is reported by another operation of the call.
  write_failed_ = true;
  DropQueue();
}

void StreamEnd::OnWritten(bool ok) {
  const CompletionScope scope(*this);
  FinishWrite(ok);
  MaybeWrite();
  Advance();
  ReleaseIfDone();
}

void StreamEnd::DropQueue() {
  for (const grpc::ByteBuffer& waiting : queue_) pending_bytes_ -= waiting.Length();
  queue_.clear();
  UpdateCharge();
}

void StreamEnd::ReleaseIfDone() {
  if (operations_ != 0 || !Over() || self_ == nullptr) return;
  Ended();
  held_call_.reset();
  self_.reset();
}

void StreamEnd::PostClosed(absl::Status status) {
  if (closed_posted_ || abandoned_) return;
  closed_posted_ = true;
  executor_->Post([self = shared_from_this(), owner = handler_owner_.lock(),
                   status = std::move(status)]() mutable {
    StreamHandler* handler = std::exchange(self->handler_, nullptr);
    if (handler != nullptr) {
      handler->OnClosed(std::move(status));
    } else {
      self->closed_before_start_ = std::move(status);
    }
  });
}

}  // namespace conclave::grpc_transport
