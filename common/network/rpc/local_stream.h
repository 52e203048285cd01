#ifndef CONCLAVE_COMMON_NETWORK_RPC_LOCAL_STREAM_H_
#define CONCLAVE_COMMON_NETWORK_RPC_LOCAL_STREAM_H_

#include <cstddef>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/server.h"
#include "common/network/rpc/server_stream.h"

namespace conclave {

// The client's end of a stream to an operation of this process. Messages are passed between the two
// executors without serialization. The stream has no flow control by default; see Pacing.
//
// Use and destroy it on `executor`. Destroying it cancels the stream.
template <class In, class Out>
class LocalStream {
 public:
  // Says which side of the stream has flow control. That side has pending bytes until the other
  // side has taken its last message, and then gets OnDrained().
  enum class Pacing {
    // No flow control. Use it for operations that answer each request once.
    kNone,
    kClient,
    // After sending, the server waits until the client has consumed the messages and calls
    // Resume().
    kServer,
  };

  // `handler` is called on `executor`, and must outlive this object. It may destroy this object.
  LocalStream(const MethodTable& methods, const Method<In, Out>& method, RequestContext context,
              Executor& executor, MessageHandler<Out>& handler, Pacing pacing = Pacing::kNone)
      : pipe_(std::make_shared<Pipe>(executor, methods.ExecutorOf(method.name, context), &handler,
                                     pacing)) {
    methods.Open<In, Out>(method, std::make_unique<ServerEnd>(pipe_, std::move(context)));
  }
  ~LocalStream() {
    pipe_->client = nullptr;
    CloseServer(pipe_, absl::CancelledError("the client has closed the stream"));
  }
  LocalStream(const LocalStream&) = delete;
  LocalStream& operator=(const LocalStream&) = delete;

  // Sends a message to the server, whose handler may run on the calling thread before this returns.
  void Send(In message) {
    const LendingScope lending(pipe_->server_executor);
    pipe_->server_executor.Post([pipe = pipe_, message = std::move(message)]() mutable {
      if (pipe->server != nullptr) pipe->server->OnMessage(std::move(message));
      if (pipe->pacing != Pacing::kClient) return;
      pipe->client_executor.Post([pipe] {
        if (pipe->client != nullptr) pipe->client->OnDrained();
      });
    });
  }

  void HalfClose() {
    pipe_->server_executor.Post([pipe = pipe_] {
      if (pipe->server != nullptr) pipe->server->OnHalfClose();
    });
  }

  void Resume() {
    pipe_->server_executor.Post([pipe = pipe_] {
      if (std::exchange(pipe->is_server_waiting, false) && pipe->server != nullptr)
        pipe->server->OnDrained();
    });
  }

 private:
  struct Pipe {
    Pipe(Executor& of_client, Executor& of_server, MessageHandler<Out>* handler, Pacing paced)
        : client_executor(of_client), server_executor(of_server), pacing(paced), client(handler) {}

    Executor& client_executor;
    Executor& server_executor;
    const Pacing pacing;
    // Each handler is used only on its own executor, and is nullptr after its end has closed.
    MessageHandler<Out>* client;
    MessageHandler<In>* server = nullptr;
    // True while the server waits for the client's Resume(). Used on the server's executor.
    bool is_server_waiting = false;
  };

  class ServerEnd : public TypedServerStream<In, Out> {
   public:
    ServerEnd(std::shared_ptr<Pipe> pipe, RequestContext context)
        : pipe_(std::move(pipe)), context_(std::move(context)) {}
    ~ServerEnd() override { pipe_->server = nullptr; }

    void Start(MessageHandler<In>* handler) override { pipe_->server = handler; }
    void Send(const Out& message) override {
      pipe_->is_server_waiting = pipe_->pacing == Pacing::kServer;
      const LendingScope lending(pipe_->client_executor);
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
    size_t pending_bytes() const override { return pipe_->is_server_waiting ? 1 : 0; }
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

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_LOCAL_STREAM_H_
