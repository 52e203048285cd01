#include "common/network/transport/memory_transport.h"

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/owned_set.h"
#include "common/data/config/endpoint.h"
#include "common/network/transport/memory_stream.h"
#include "common/network/transport/not_sent.h"

namespace conclave {
namespace {

using memory_transport::Pipe;

class ImmediateWire : public Wire {
 public:
  void Carry(const std::string&, const std::string&, uint64_t, size_t, Executor& receiver,
             Executor::Task deliver) override {
    receiver.Post(std::move(deliver));
  }
  bool CanConnect(const std::string&, const std::string&) override { return true; }
};

struct Listening {
  std::string node;
  std::map<std::string, std::vector<ServerMethod>> methods;
};

}  // namespace

class MemoryNetwork::Impl : public std::enable_shared_from_this<MemoryNetwork::Impl> {
 public:
  explicit Impl(std::unique_ptr<Wire> wire) : wire_(std::move(wire)) {}

  absl::StatusOr<std::string> Listen(const std::string& node, const std::string& endpoint,
                                     std::vector<ServerMethod> methods) {
    ASSIGN_OR_RETURN(auto address, ParseEndpoint(endpoint));
    const MutexLock lock(mutex_);
    if (address.port == 0) address.port = next_port_++;
    const std::string chosen = ToString(address);
    if (servers_.count(chosen) > 0) {
      return MakeError(v1::INVALID_CONFIG, "cannot listen on ", chosen, ": the port is in use");
    }
    auto listening = std::make_shared<Listening>();
    listening->node = node;
    for (ServerMethod& method : methods) {
      std::string name = method.name;
      listening->methods[std::move(name)].push_back(std::move(method));
    }
    servers_[chosen] = std::move(listening);
    return chosen;
  }

  void StopListening(const std::string& endpoint) {
    std::vector<std::shared_ptr<Pipe>> broken;
    {
      const MutexLock lock(mutex_);
      servers_.erase(endpoint);
      for (const auto& [id, open] : pipes_) {
        if (open.endpoint == endpoint) broken.push_back(open.pipe);
      }
    }
    for (const auto& pipe : broken) {
      pipe->Break(absl::UnavailableError(absl::StrCat(endpoint, " has stopped")), -1);
    }
  }

  std::unique_ptr<ClientStream> Open(const std::string& node, const std::string& endpoint,
                                     const std::string& method, const CallOptions& options,
                                     Executor& executor, StreamHandler* handler) {
    std::shared_ptr<Listening> server = Find(endpoint);
    const bool connected = server != nullptr && wire_->CanConnect(node, server->node);
    const ServerMethod* target = nullptr;
    if (connected) {
      const auto found = server->methods.find(method);
      if (found != server->methods.end())
        target = &found->second[ChooseExecutor(found->second.size(), options.shard, node)];
    }
    const std::string peer = server == nullptr ? endpoint : server->node;
    Executor* far = target == nullptr ? &executor : target->executor;
    auto pipe = NewPipe({node, &executor}, {peer, far}, endpoint);
    if (!connected) {
      pipe->Break(
          MarkNotSent(absl::UnavailableError(absl::StrCat(endpoint, ": connection refused"))),
          Pipe::kServer);
    } else if (target == nullptr) {
      pipe->Break(absl::UnimplementedError(absl::StrCat(endpoint, " has no method ", method)),
                  Pipe::kServer);
    } else {
      Connect(std::move(server), *target, pipe, options);
    }
    pipe->Start(Pipe::kClient, handler);
    ExpireAt(options.deadline, executor, pipe);
    return memory_transport::ClientEndOf(std::move(pipe));
  }

  void Break(const std::string& a, const std::string& b, bool silence_a) {
    for (const auto& pipe : PipesBetween(a, b)) {
      int silent = -1;
      if (silence_a) silent = pipe->node(Pipe::kClient) == a ? Pipe::kClient : Pipe::kServer;
      pipe->Break(absl::UnavailableError(absl::StrCat("connection to ", a, " broke")), silent);
    }
  }

  void Kill(const std::string& node) {
    {
      const MutexLock lock(mutex_);
      for (auto it = servers_.begin(); it != servers_.end();) {
        it = it->second->node == node ? servers_.erase(it) : std::next(it);
      }
    }
    Break(node, "", /*silence_a=*/true);
  }

 private:
  struct OpenPipe {
    std::shared_ptr<Pipe> pipe;
    std::string endpoint;
  };

  std::shared_ptr<Listening> Find(const std::string& endpoint) {
    const MutexLock lock(mutex_);
    const auto it = servers_.find(endpoint);
    return it == servers_.end() ? nullptr : it->second;
  }

  std::shared_ptr<Pipe> NewPipe(Pipe::Party client, Pipe::Party server,
                                const std::string& endpoint) {
    const MutexLock lock(mutex_);
    for (auto it = pipes_.begin(); it != pipes_.end();) {
      it = it->second.pipe->over() ? pipes_.erase(it) : std::next(it);
    }
    const uint64_t id = ++last_pipe_;
    auto pipe = std::make_shared<Pipe>(*wire_, id, std::move(client), std::move(server));
    pipes_[id] = {pipe, endpoint};
    return pipe;
  }

  // Passes the new stream to the server's acceptor. The wire carries this as the first event of the
  // stream. `server` keeps the method alive until then.
  static void Connect(std::shared_ptr<Listening> server, const ServerMethod& method,
                      const std::shared_ptr<Pipe>& pipe, const CallOptions& options) {
    auto end = memory_transport::ServerEndOf(pipe, options);
    pipe->CarryToServer([&method, end = std::move(end), server = std::move(server)]() mutable {
      method.accept(std::move(end));
    });
  }

  void ExpireAt(MonotonicTime deadline, Executor& executor, const std::shared_ptr<Pipe>& pipe) {
    if (deadline == MonotonicTime::Never()) return;
    executor.PostAt(deadline, [weak = std::weak_ptr<Pipe>(pipe)] {
      if (auto pipe = weak.lock()) {
        pipe->Break(absl::DeadlineExceededError("no answer within the deadline"), -1);
      }
    });
  }

  std::vector<std::shared_ptr<Pipe>> PipesBetween(const std::string& a, const std::string& b) {
    std::vector<std::shared_ptr<Pipe>> found;
    const MutexLock lock(mutex_);
    for (const auto& [id, open] : pipes_) {
      const std::string& client = open.pipe->node(Pipe::kClient);
      const std::string& server = open.pipe->node(Pipe::kServer);
      const bool matches = b.empty() ? client == a || server == a
                                     : (client == a && server == b) || (client == b && server == a);
      if (matches) found.push_back(open.pipe);
    }
    return found;
  }

  const std::unique_ptr<Wire> wire_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<Listening>> servers_ ABSL_GUARDED_BY(mutex_);
  std::map<uint64_t, OpenPipe> pipes_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_pipe_ ABSL_GUARDED_BY(mutex_) = 0;
  uint16_t next_port_ ABSL_GUARDED_BY(mutex_) = 20000;
};

namespace {

class MemoryServer : public Server {
 public:
  MemoryServer(std::shared_ptr<MemoryNetwork::Impl> network, std::string endpoint)
      : network_(std::move(network)), endpoint_(std::move(endpoint)) {}
  ~MemoryServer() override { network_->StopListening(endpoint_); }
  std::string endpoint() const override { return endpoint_; }
  void SetServing(bool) override {}

 private:
  const std::shared_ptr<MemoryNetwork::Impl> network_;
  const std::string endpoint_;
};

class MemoryTransport : public Transport {
 public:
  MemoryTransport(std::shared_ptr<MemoryNetwork::Impl> network, std::string node)
      : network_(std::move(network)), node_(std::move(node)), calls_(std::make_shared<Calls>()) {}

  ~MemoryTransport() override {
    const MutexLock lock(calls_->mutex);
    calls_->open.Clear();
  }

  absl::StatusOr<std::unique_ptr<Server>> Listen(const std::string& endpoint,
                                                 std::vector<ServerMethod> methods,
                                                 const ServerOptions&) override {
    ASSIGN_OR_RETURN(auto chosen, network_->Listen(node_, endpoint, std::move(methods)));
    return std::make_unique<MemoryServer>(network_, chosen);
  }

  std::unique_ptr<ClientStream> OpenStream(const std::string& endpoint, const std::string& method,
                                           const CallOptions& options, Executor& executor,
                                           StreamHandler* handler) override {
    return network_->Open(node_, endpoint, method, options, executor, handler);
  }

  void Call(const std::string& endpoint, const std::string& method, Buffer request,
            const CallOptions& options, Executor& executor, CallDone done) override {
    auto call = std::make_unique<StreamedCall>(calls_, std::move(done));
    StreamedCall* raw = call.get();
    {
      const MutexLock lock(calls_->mutex);
      calls_->open.Add(std::move(call));
    }
    // Open the stream on the executor, so that the response cannot arrive before `stream` is
    // stored.
    executor.Post([network = network_, node = node_, calls = calls_, raw, endpoint, method, options,
                   &executor, request = std::move(request)]() mutable {
      {
        const MutexLock lock(calls->mutex);
        if (!calls->open.Contains(raw)) return;  // The transport has been destroyed.
      }
      auto stream = network->Open(node, endpoint, method, options, executor, raw);
      stream->Send(std::move(request));
      stream->HalfClose();
      raw->stream = std::move(stream);
    });
  }

 private:
  struct StreamedCall;
  struct Calls {
    Mutex mutex;
    OwnedSet<StreamedCall> open ABSL_GUARDED_BY(mutex);
  };

  // Implements a unary call as a stream with one message in each direction.
  struct StreamedCall : public StreamHandler {
    StreamedCall(std::shared_ptr<Calls> calls, CallDone done)
        : calls(std::move(calls)), done(std::move(done)) {}

    void OnMessage(Buffer message) override { response = std::move(message); }

    void OnClosed(absl::Status status) override {
      std::unique_ptr<StreamedCall> self;
      {
        const MutexLock lock(calls->mutex);
        self = calls->open.Take(this);
        if (self == nullptr) return;
      }
      if (!status.ok()) {
        done(std::move(status));
      } else if (!response) {
        done(absl::InternalError("the server ended the call without an answer"));
      } else {
        done(*std::move(response));
      }
    }

    const std::shared_ptr<Calls> calls;
    CallDone done;
    std::optional<Buffer> response;
    std::unique_ptr<ClientStream> stream;
  };

  const std::shared_ptr<MemoryNetwork::Impl> network_;
  const std::string node_;
  const std::shared_ptr<Calls> calls_;
};

}  // namespace

MemoryNetwork::MemoryNetwork() : MemoryNetwork(std::make_unique<ImmediateWire>()) {}
MemoryNetwork::MemoryNetwork(std::unique_ptr<Wire> wire)
    : impl_(std::make_shared<Impl>(std::move(wire))) {}
MemoryNetwork::~MemoryNetwork() = default;

std::unique_ptr<Transport> MemoryNetwork::Join(const std::string& name) {
  return std::make_unique<MemoryTransport>(impl_, name);
}
void MemoryNetwork::BreakStreams(const std::string& a, const std::string& b) {
  impl_->Break(a, b, /*silence_a=*/false);
}
void MemoryNetwork::Kill(const std::string& name) { impl_->Kill(name); }

}  // namespace conclave
