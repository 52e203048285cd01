#ifndef CONCLAVE_COMMON_NETWORK_RPC_CLIENT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_CLIENT_H_

#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/buffer/message_buffer.h"
#include "common/base/error/error.h"
#include "common/network/rpc/method.h"
#include "common/network/transport/transport.h"

// Typed calls and streams on top of a Transport. The rules of Transport for executors, lifetimes
// and deadlines apply here, too.
namespace conclave {

// Receives the events of a typed stream, on a client or a server. The methods mean the same as
// those of StreamHandler.
template <class In>
class MessageHandler {
 public:
  virtual ~MessageHandler() = default;
  virtual void OnMessage(In message) = 0;
  virtual void OnHalfClose() {}
  virtual void OnDrained() {}
  // Called only at the server: the handler should check its permissions again.
  virtual void OnAclsChanged() {}
  virtual void OnClosed(absl::Status status) = 0;
};

// The error for a payload that cannot be parsed as the message type of the method.
inline absl::Status MalformedMessage(const char* method) {
  return MakeError(v1::INVALID_REQUEST, "cannot parse the message received on ", method,
                   "; the peer may not be a Conclave node, or may have another version");
}

// Returns a callback that parses the response of `method` and passes it to `done`.
template <class Response>
absl::AnyInvocable<void(absl::StatusOr<Buffer>)> ParsingCallback(
    const char* method, absl::AnyInvocable<void(absl::StatusOr<Response>)> done) {
  return [method, done = std::move(done)](absl::StatusOr<Buffer> bytes) mutable {
    if (!bytes.ok()) return done(std::move(bytes).status());
    Response response;
    if (!ParseFromBuffer(*bytes, &response)) return done(MalformedMessage(method));
    done(std::move(response));
  };
}

template <class Request, class Response>
void CallMethod(Transport& transport, const std::string& endpoint,
                const Method<Request, Response>& method, const Request& request,
                const CallOptions& options, Executor& executor,
                std::type_identity_t<absl::AnyInvocable<void(absl::StatusOr<Response>)>> done) {
  transport.Call(endpoint, method.name, SerializeToBuffer(request), options, executor,
                 ParsingCallback<Response>(method.name, std::move(done)));
}

// The client's end of a typed stream. `handler` and `executor` must outlive it. Destroy it on the
// executor; a handler may do that from within its own methods.
template <class Out, class In>
class TypedClientStream : private StreamHandler {
 public:
  TypedClientStream(Transport& transport, const std::string& endpoint,
                    const Method<Out, In>& method, const CallOptions& options, Executor& executor,
                    MessageHandler<In>* handler)
      : method_(method.name), handler_(handler) {
    stream_ = transport.OpenStream(endpoint, method.name, options, executor, this);
  }

  void Send(const Out& message) { stream_->Send(SerializeToBuffer(message)); }
  void HalfClose() { stream_->HalfClose(); }
  void SetReading(bool reading) { stream_->SetReading(reading); }
  size_t pending_bytes() const { return stream_->pending_bytes(); }
  uint64_t ReceivedFromServer() const { return stream_->ReceivedFromServer(); }

 private:
  void OnMessage(Buffer bytes) override {
    In message;
    if (ParseFromBuffer(bytes, &message)) return handler_->OnMessage(std::move(message));
    stream_.reset();
    handler_->OnClosed(MalformedMessage(method_));
  }
  void OnDrained() override { handler_->OnDrained(); }
  void OnClosed(absl::Status status) override { handler_->OnClosed(std::move(status)); }

  const char* const method_;
  MessageHandler<In>* const handler_;
  std::unique_ptr<ClientStream> stream_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_CLIENT_H_
