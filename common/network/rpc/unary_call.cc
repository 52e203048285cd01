#include "common/network/rpc/unary_call.h"

#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/owned_set.h"

namespace conclave {
namespace {

class UnaryCall;

// The open calls of one method.
struct OpenCalls {
  UnaryHandler handle;
  Mutex mutex;
  OwnedSet<UnaryCall> calls ABSL_GUARDED_BY(mutex);
};

// The stream of a call for as long as a response can be sent on it. The call and its UnaryAnswer
// share this object, because the response may come from any thread, and after the call has ended.
class ResponseStream {
 public:
  explicit ResponseStream(ServerStream* stream) : stream_(stream) {}

  void Reply(Buffer response) {
    const MutexLock lock(mutex_);
    if (stream_ == nullptr) return;
    stream_->Send(std::move(response));
    std::exchange(stream_, nullptr)->Finish(absl::OkStatus());
  }
  void Finish(absl::Status status) {
    const MutexLock lock(mutex_);
    if (stream_ == nullptr) return;
    std::exchange(stream_, nullptr)->Finish(std::move(status));
  }
  void Detach() {
    const MutexLock lock(mutex_);
    stream_ = nullptr;
  }

 private:
  Mutex mutex_;
  ServerStream* stream_ ABSL_GUARDED_BY(mutex_);
};

class Answer : public UnaryAnswer {
 public:
  explicit Answer(std::shared_ptr<ResponseStream> response_stream)
      : response_stream_(std::move(response_stream)) {}
  ~Answer() override {
    response_stream_->Finish(
        MakeError(v1::NOT_READY, "the node is stopping and did not process the request"));
  }
  void Reply(Buffer response) override { response_stream_->Reply(std::move(response)); }
  void Finish(absl::Status status) override { response_stream_->Finish(std::move(status)); }

 private:
  const std::shared_ptr<ResponseStream> response_stream_;
};

class UnaryCall : public StreamHandler {
 public:
  UnaryCall(std::shared_ptr<OpenCalls> open, std::unique_ptr<ServerStream> stream,
            RequestContext context)
      : open_(std::move(open)),
        context_(std::move(context)),
        stream_(std::move(stream)),
        response_stream_(std::make_shared<ResponseStream>(stream_.get())) {}
  ~UnaryCall() override { response_stream_->Detach(); }

  void Start() { stream_->Start(this); }

  void OnMessage(Buffer message) override {
    if (std::exchange(received_, true)) {
      response_stream_->Finish(
          MakeError(v1::INVALID_REQUEST, "a unary call must send exactly one message"));
      return;
    }
    open_->handle(std::move(message), std::move(context_),
                  std::make_shared<Answer>(response_stream_));
  }

  void OnHalfClose() override {
    if (!received_) {
      response_stream_->Finish(
          MakeError(v1::INVALID_REQUEST, "the client ended the call without sending a request"));
    }
  }

  void OnClosed(absl::Status) override {
    std::unique_ptr<UnaryCall> self;
    const std::shared_ptr<OpenCalls> open = open_;
    const MutexLock lock(open->mutex);
    self = open->calls.Take(this);
  }

 private:
  const std::shared_ptr<OpenCalls> open_;
  RequestContext context_;
  const std::unique_ptr<ServerStream> stream_;
  const std::shared_ptr<ResponseStream> response_stream_;
  bool received_ = false;
};

// Owns the open calls of one method. Its destructor removes them, because the calls and OpenCalls
// refer to each other.
class Acceptor {
 public:
  explicit Acceptor(UnaryHandler handle) : open_(std::make_shared<OpenCalls>()) {
    open_->handle = std::move(handle);
  }
  ~Acceptor() {
    std::vector<std::unique_ptr<UnaryCall>> calls;
    const MutexLock lock(open_->mutex);
    calls = open_->calls.TakeAll();
  }

  void Accept(std::unique_ptr<ServerStream> stream, RequestContext context) {
    auto call = std::make_unique<UnaryCall>(open_, std::move(stream), std::move(context));
    UnaryCall* raw = call.get();
    {
      const MutexLock lock(open_->mutex);
      open_->calls.Add(std::move(call));
    }
    raw->Start();
  }

 private:
  const std::shared_ptr<OpenCalls> open_;
};

}  // namespace

AdmittedAcceptor UnaryAcceptor(UnaryHandler handle) {
  // The acceptor is shared, because std::function requires a copyable callable.
  return [acceptor = std::make_shared<Acceptor>(std::move(handle))](
             std::unique_ptr<ServerStream> stream, RequestContext context) {
    acceptor->Accept(std::move(stream), std::move(context));
  };
}

}  // namespace conclave
