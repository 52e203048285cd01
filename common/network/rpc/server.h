#ifndef CONCLAVE_COMMON_NETWORK_RPC_SERVER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_SERVER_H_

#include <any>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/buffer/message_buffer.h"
#include "common/base/clock/clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/any_method.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/gate.h"
#include "common/network/rpc/guarded_call.h"
#include "common/network/rpc/guarded_stream.h"
#include "common/network/rpc/hint_rewriter.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/method_rule.h"
#include "common/network/rpc/method_statistics.h"
#include "common/network/rpc/request_account.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/server_stream.h"
#include "common/network/rpc/unary_call.h"
#include "common/network/transport/transport.h"

namespace google::protobuf {
class Descriptor;
}

namespace conclave {

class RequestQueue;

// The operations that a node offers. An operation is a function that receives a typed request, a
// RequestContext and a callback for the response, or a function that accepts a typed stream.
// Services register operations here, and protocols call them. For gRPC, ServerMethods() returns the
// methods to serve. Another protocol, or a test, uses Call() and Open().
//
// The table applies the AccessRule of each method before its operation runs, for all protocols. It
// also schedules the unary calls of users round-robin (RequestQueue), and counts the memory of
// their responses.
//
// A method may be registered once for each of several executors; see ChooseExecutor().
//
// Register all operations first, from one thread. After that, Call() and Open()
// are thread-safe. Handlers run on the executors, which must outlive the table. Destroy the table,
// and the servers that use it, only after the executors have stopped.
class MethodTable {
 public:
  template <class In, class Out>
  using Acceptor = std::function<void(std::unique_ptr<TypedServerStream<In, Out>>)>;

  // A gRPC listener.
  struct Listener {
    std::string name;
    // Rewrites broker addresses in responses for this listener; nullptr for the default listener.
    std::shared_ptr<const HintRewriter> hints = nullptr;
  };

  // Says which node checks the permissions for a method.
  enum class CheckedBy {
    kThisNode,
    // This node only authenticates the client and forwards the request. The controller checks the
    // ACLs.
    kController,
  };

  enum class Scope {
    kRequests,
    // The methods serve one shard, and receive that shard's sub-requests; see
    // MethodRule::ForPart().
    kParts,
  };

  // `gate` identifies clients and answers what they may do.
  explicit MethodTable(std::shared_ptr<Gate> gate, Scope scope = Scope::kRequests)
      : gate_(std::move(gate)), scope_(scope) {}

  Gate& gate() const { return *gate_; }

  // Registers a unary method. `handle` takes a Request, a RequestContext and a Responder<Response>.
  template <class Request, class Response, class Handle>
  void Unary(const Method<Request, Response>& method, Executor& executor, Handle handle) {
    AnyUnary(method, executor,
             [handle = std::move(handle)](AnyMessage&& request, RequestContext&& context,
                                          AnyResponder&& respond) mutable {
               handle(request.Take<Request>(), std::move(context),
                      Responder<Response>(std::move(respond)));
             });
  }
  void AnyUnary(const AnyMethod& method, Executor& executor, AnyHandler handle,
                CheckedBy checked_by = CheckedBy::kThisNode);

  template <class In, class Out>
  void Stream(const Method<In, Out>& method, Executor& executor, Acceptor<In, Out> accept) {
    CheckTypes(method.name, In::descriptor(), Out::descriptor());
    const auto rule = RuleOf(method.name, CheckedBy::kThisNode);
    auto operation = std::make_shared<StreamOperation<In, Out>>(
        [rule, &executor, budget = BudgetOf(*rule), accept = std::move(accept)](
            std::unique_ptr<TypedServerStream<In, Out>> stream, RequestContext context) {
          accept(std::make_unique<GuardedStream<In, Out>>(
              std::move(stream), std::move(context), rule->access().quota(), budget, executor));
        });
    Add(method.name, {operation, &executor, rule,
                      [operation, name = method.name,
                       budget = BudgetOf(*rule)](const Listener& listener) -> AdmittedAcceptor {
                        return [operation, name, budget, listener](
                                   std::unique_ptr<ServerStream> stream, RequestContext context) {
                          (*operation)(std::make_unique<TransportStream<In, Out>>(
                                           name, listener, budget, context, std::move(stream)),
                                       context);
                        };
                      }});
  }

  // Executes an operation. `done` is called once, from any thread. The operation may run on the
  // calling thread before this returns (see LendingScope), so the caller must hold no lock. Hints
  // in the response have the addresses of the default listener.
  template <class Request, class Response, class Done>
  void Call(const Method<Request, Response>& method, Request request, RequestContext context,
            Done done) const {
    CallAny(method.name, AnyMessage::Of(std::move(request)), std::move(context),
            RespondTo<Response>(std::move(done)));
  }
  void CallAny(const char* method, AnyMessage request, RequestContext context,
               AnyResponder respond) const;

  // Returns the executor on which the operation of a client's stream runs.
  Executor& ExecutorOf(const char* method, const RequestContext& client) const {
    return *FindEntry(method, client).executor;
  }

  // Checks the client's permissions, and passes a new stream to the handler of `method`.
  template <class In, class Out>
  void Open(const Method<In, Out>& method,
            std::unique_ptr<TypedServerStream<In, Out>> stream) const {
    const Entry& entry = FindEntry(method.name, stream->context());
    auto& operation = OperationOf<StreamOperation<In, Out>>(entry);
    RequestContext context = stream->context();
    context.guard = gate_->GuardOf(*entry.rule, context);
    entry.executor->Post(
        [&operation, stream = std::move(stream), context = std::move(context)]() mutable {
          if (absl::Status allowed = context.guard->CheckCall(); !allowed.ok()) {
            return stream->Finish(std::move(allowed));
          }
          operation(std::move(stream), std::move(context));
        });
  }

  // The statistics of the requests to a method, for metrics. The table counts unary requests
  // itself. A service that receives many requests on one stream counts them itself.
  std::shared_ptr<MethodStatistics> StatisticsOf(const std::string& method) {
    std::shared_ptr<MethodStatistics>& statistics = statistics_[method];
    if (statistics == nullptr) statistics = std::make_shared<MethodStatistics>();
    return statistics;
  }
  // All statistics by the full name of the method. Thread-safe after all operations are registered.
  const std::map<std::string, std::shared_ptr<MethodStatistics>>& statistics() const {
    return statistics_;
  }

  // Returns the full names of all operations, such as "/conclave.v1.FetchService/Fetch".
  std::set<std::string> Names() const;

  // Returns the methods that serve all operations over a Transport, for the default
  // listener or for another one.
  std::vector<ServerMethod> ServerMethods() const;
  std::vector<ServerMethod> ServerMethods(const Listener& listener) const;
  // Wraps `accept`, so that it gets only the streams of authenticated clients. Used for
  // ServerOptions::require_login.
  StreamAcceptor RequireLogin(StreamAcceptor accept, Executor& executor) const;

 private:
  template <class In, class Out>
  using StreamOperation =
      std::function<void(std::unique_ptr<TypedServerStream<In, Out>>, RequestContext)>;
  struct Entry {
    // Holds a std::shared_ptr to an AnyHandler or a StreamOperation.
    std::any operation;
    Executor* executor = nullptr;
    std::shared_ptr<const MethodRule> rule;
    std::function<AdmittedAcceptor(const Listener&)> make_acceptor;
    // Schedules the calls of different clients fairly; nullptr if calls start at once.
    std::shared_ptr<RequestQueue> queue = nullptr;
  };

  // Implements a typed stream on top of a stream of the Transport.
  template <class In, class Out>
  class TransportStream : public TypedServerStream<In, Out>, private StreamHandler {
   public:
    TransportStream(const char* method, const Listener& listener,
                    const std::optional<FairBudget>& budget, RequestContext context,
                    std::unique_ptr<ServerStream> stream)
        : method_(method),
          context_(std::move(context)),
          hints_(listener.hints),
          stream_(std::move(stream)) {
      if (budget) account_.emplace(*budget, context_);
    }

    void Start(MessageHandler<In>* handler) override {
      handler_ = handler;
      stream_->Start(this);
    }
    void Send(const Out& message) override {
      if (hints_ == nullptr) return stream_->Send(SerializeToBuffer(message));
      Out copy = message;
      hints_->Rewrite(copy);
      stream_->Send(SerializeToBuffer(copy));
    }
    void Finish(absl::Status status) override {
      stream_->Finish(hints_ == nullptr ? std::move(status) : hints_->Rewritten(status));
    }
    void SetReading(bool reading) override { stream_->SetReading(reading); }
    size_t pending_bytes() const override { return stream_->pending_bytes(); }
    const RequestContext& context() const override { return context_; }

   private:
    void OnMessage(Buffer bytes) override {
      if (is_refused_) return;
      if (account_) {
        absl::Status room = account_->ReserveForStream(method_, bytes, *In::descriptor());
        if (!room.ok()) return Refuse(std::move(room));
      }
      In message;
      if (!ParseFromBuffer(bytes, &message)) return Refuse(MalformedMessage(method_));
      handler_->OnMessage(std::move(message));
    }
    void Refuse(absl::Status why) {
      is_refused_ = true;
      stream_->Finish(std::move(why));
    }
    void OnHalfClose() override { handler_->OnHalfClose(); }
    void OnDrained() override { handler_->OnDrained(); }
    void OnClosed(absl::Status status) override { handler_->OnClosed(std::move(status)); }

    const char* const method_;
    const RequestContext context_;
    const std::shared_ptr<const HintRewriter> hints_;
    const std::unique_ptr<ServerStream> stream_;
    MessageHandler<In>* handler_ = nullptr;
    std::optional<RequestAccount> account_;
    bool is_refused_ = false;
  };

  // Returns an acceptor that identifies the client and applies `rule` before any message is read.
  StreamAcceptor Admitting(std::shared_ptr<const MethodRule> rule, const std::string& listener,
                           Executor& executor, AdmittedAcceptor accept) const;
  std::shared_ptr<const MethodRule> RuleOf(const std::string& method, CheckedBy checked_by) const;
  // Returns the memory budget for a method's requests. Methods that only nodes call have none, so
  // that clients cannot block them by exhausting the budget.
  std::optional<FairBudget> BudgetOf(const MethodRule& rule) const;
  std::shared_ptr<RequestQueue> QueueOf(const MethodRule& rule, Executor& executor);

  // Ends the process if the method constant has other message types than the service in the .proto
  // file.
  static void CheckTypes(const std::string& name, const google::protobuf::Descriptor* request,
                         const google::protobuf::Descriptor* response);
  void Add(const std::string& name, Entry entry);
  // Returns the operation with this name. Ends the process if there is none.
  const Entry& FindEntry(std::string_view name, const RequestContext& client) const;
  template <class Operation>
  static Operation& OperationOf(const Entry& entry) {
    return *std::any_cast<const std::shared_ptr<Operation>&>(entry.operation);
  }

  std::shared_ptr<Gate> gate_;
  Scope scope_;
  std::map<std::string, std::vector<Entry>, std::less<>> operations_;
  std::map<std::string, std::shared_ptr<MethodStatistics>> statistics_;
  std::map<const Executor*, std::shared_ptr<RequestQueue>> queues_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_SERVER_H_
