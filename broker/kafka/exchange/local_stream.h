#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_LOCAL_STREAM_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_LOCAL_STREAM_H_

#include <cstddef>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "common/executor/executor.h"
#include "common/rpc/client.h"
#include "common/rpc/method.h"
#include "common/rpc/request_context.h"
#include "common/rpc/server.h"
#include "common/rpc/server_stream.h"

namespace conclave::kafka {

// The client's end of a stream to an operation of this process. Messages are passed between the
// two executors without serialization. The stream has no flow control, so use it only for
// operations that answer each request once.
//
// Use and destroy it on `executor`. Destroying it cancels the stream.
template <class In, class Out>
class LocalStream {
 public:
  // `handler` is called on `executor`, and must outlive this object. It may destroy this object.
  LocalStream(const MethodTable& methods, const Method<In, Out>& method, RequestContext context,
              Executor& executor, MessageHandler<Out>& handler)
      : pipe_(std::make_shared<Pipe>(executor, methods.ExecutorOf(method.name), &handler)) {
    methods.Open<In, Out>(method, std::make_unique<ServerEnd>(pipe_, std::move(context)));
  }
  ~LocalStream() {
    pipe_->client = nullptr;
    CloseServer(pipe_, absl::CancelledError("the client has closed the stream"));
  }
  LocalStream(const LocalStream&) = delete;
  LocalStream& operator=(const LocalStream&) = delete;

  // The operation may run on the calling thread before this returns.
  void Send(In message) {
    const LendingScope lending(pipe_->server_executor);
    pipe_->server_executor.Post([pipe = pipe_, message = std::move(message)]() mutable {
      if (pipe->server != nullptr) pipe->server->OnMessage(std::move(message));
    });
  }

 private:
  struct Pipe {
    Pipe(Executor& of_client, Executor& of_server, MessageHandler<Out>* handler)
        : client_executor(of_client), server_executor(of_server), client(handler) {}

    Executor& client_executor;
    Executor& server_executor;
    // Each handler is used only on its own executor, and is nullptr after its end has closed.
    MessageHandler<Out>* client;
    MessageHandler<In>* server = nullptr;
  };

  class ServerEnd : public TypedServerStream<In, Out> {
   public:
    ServerEnd(std::shared_ptr<Pipe> pipe, RequestContext context)
        : pipe_(std::move(pipe)), context_(std::move(context)) {}
    ~ServerEnd() override { pipe_->server = nullptr; }

    void Start(MessageHandler<In>* handler) override { pipe_->server = handler; }
    void Send(const Out& message) override {
      pipe_->client_executor.Post([pipe = pipe_, message = Out(message)]() mutable {
        if (pipe->client != nullptr) pipe->client->OnMessage(std::move(message));
      });
    }
    void Finish(absl::Status status) override {
      pipe_->client_executor.Post([pipe = pipe_, status] {
        if (pipe->client != nullptr) std::exchange(pipe->client, nullptr)->OnClosed(status);
      });
      CloseServer(pipe_, status);
    }
    void SetReading(bool) override {}
    size_t pending_bytes() const override { return 0; }
    const RequestContext& context() const override { return context_; }

   private:
    const std::shared_ptr<Pipe> pipe_;
    const RequestContext context_;
  };

  static void CloseServer(const std::shared_ptr<Pipe>& pipe, const absl::Status& why) {
    pipe->server_executor.Post([pipe, why] {
      if (pipe->server != nullptr) std::exchange(pipe->server, nullptr)->OnClosed(why);
    });
  }

  const std::shared_ptr<Pipe> pipe_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_LOCAL_STREAM_H_
