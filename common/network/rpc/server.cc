#include "common/network/rpc/server.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include <algorithm>

#include "common/data/config/listener.h"
#include "common/network/rpc/request_queue.h"

namespace conclave {
namespace {

// Checks the size of a unary request before it is parsed, and reserves its memory.
absl::StatusOr<FairBudget::Reservation> ReserveForCall(const std::optional<FairBudget>& budget,
                                                       const char* method, const Buffer& request,
                                                       const google::protobuf::Descriptor& type,
                                                       const RequestContext& client) {
  constexpr size_t kMaxAdministrativeBytes = size_t{8} << 20;
  const std::string_view name = method;
  const bool is_administrative = name.starts_with("/conclave.v1.AdminService/") ||
                                 name.starts_with("/conclave.v1.SecurityService/") ||
                                 name.starts_with("/conclave.v1.TransactionService/") ||
                                 name.starts_with("/conclave.v1.MetadataService/");
  if (is_administrative && request.size() > kMaxAdministrativeBytes) {
    return MakeError(v1::INVALID_REQUEST, "a request to ", method, " may have at most ",
                     kMaxAdministrativeBytes, " bytes; send several smaller requests");
  }
  if (!budget) return FairBudget::Reservation();
  return RequestAccount(*budget, client).ReserveForCall(method, request, type);
}

// Returns a responder that counts the request when its response is sent.
AnyResponder Counting(const Clock& clock, std::shared_ptr<MethodStatistics> statistics,
                      std::shared_ptr<CallGuard> guard, AnyResponder respond) {
  return AnyResponder([&clock, statistics = std::move(statistics), guard = std::move(guard),
                       start = clock.Now(),
                       respond = std::move(respond)](absl::StatusOr<AnyMessage> response) mutable {
    statistics->Finished(clock.Now() - start, ErrorCodeOf(response.status()));
    if (response.ok()) {
      guard->CountResponse(response->proto(), response->payloads());
    } else if (ErrorCodeOf(response.status()) != v1::NOT_READY) {
      // A node that stops answers NOT_READY, possibly after its gate has been destroyed.
      guard->CountFailure();
    }
    respond(std::move(response));
  });
}

// Returns a responder that counts the memory of the response, or replaces it by an error.
AnyResponder WithinBudget(RequestAccount account, AnyResponder respond) {
  return AnyResponder([account = std::move(account),
                       respond = std::move(respond)](absl::StatusOr<AnyMessage> response) mutable {
    if (response.ok() && response->memory() == nullptr) {
      auto memory = account.ReserveForResponse(response->ByteSize());
      if (!memory.ok()) return respond(memory.status());
      response->set_memory(*std::move(memory));
    }
    respond(std::move(response));
  });
}

// Returns a responder that ends the turn of its request.
AnyResponder Ending(RequestQueue::Turn turn, AnyResponder respond) {
  if (turn == nullptr) return respond;
  return AnyResponder([turn = std::move(turn),
                       respond = std::move(respond)](absl::StatusOr<AnyMessage> response) mutable {
    respond(std::move(response));
  });
}

AnyResponder AnswerWith(std::shared_ptr<UnaryAnswer> answer,
                        std::shared_ptr<const HintRewriter> hints, FairBudget::Reservation memory) {
  return AnyResponder([answer = std::move(answer), hints = std::move(hints),
                       memory = std::move(memory)](absl::StatusOr<AnyMessage> response) {
    if (!response.ok()) {
      return answer->Finish(hints == nullptr ? response.status()
                                             : hints->Rewritten(response.status()));
    }
    if (hints != nullptr) hints->Rewrite(response->proto());
    answer->Reply(response->Serialize());
  });
}

// Parses the requests that one listener receives for one method, and passes them to `operation`.
struct RequestParser {
  void Run(const Buffer& bytes, RequestContext context, std::shared_ptr<UnaryAnswer> answer,
           RequestQueue::Turn turn) const {
    AnyMessage request(method.request);
    auto memory =
        ReserveForCall(budget, method.name, bytes, *request.proto().GetDescriptor(), context);
    if (!memory.ok()) return answer->Finish(memory.status());
    if (!request.Parse(bytes)) return answer->Finish(MalformedMessage(method.name));
    (*operation)(std::move(request), std::move(context),
                 Ending(std::move(turn), AnswerWith(std::move(answer), hints, *std::move(memory))));
  }

  AnyMethod method;
  std::shared_ptr<AnyHandler> operation;
  std::optional<FairBudget> budget;
  std::shared_ptr<const HintRewriter> hints = nullptr;
};

// A request waits in `queue` before it is parsed, because parsing can take long, too.
AdmittedAcceptor ParsingAcceptor(RequestParser parser, const std::shared_ptr<RequestQueue>& queue,
                                 const MethodTable::Listener& listener) {
  parser.hints = listener.hints;
  return UnaryAcceptor(
      [parser, queue](Buffer bytes, RequestContext context, std::shared_ptr<UnaryAnswer> answer) {
        if (queue == nullptr || context.login.node)
          return parser.Run(bytes, std::move(context), std::move(answer), nullptr);
        auto memory = RequestAccount(*parser.budget, context).Reserve(bytes.size());
        if (!memory.ok()) return answer->Finish(memory.status());
        queue->Add(AccountOf(context), parser.method.name, context.deadline,
                   [parser, bytes, context, answer,
                    memory = *std::move(memory)](absl::StatusOr<RequestQueue::Turn> turn) mutable {
                     if (!turn.ok()) return answer->Finish(turn.status());
                     memory.reset();
                     parser.Run(bytes, std::move(context), std::move(answer), *std::move(turn));
                   });
      });
}

}  // namespace

void MethodTable::AnyUnary(const AnyMethod& method, Executor& executor, AnyHandler handle,
                           CheckedBy checked_by) {
  CheckTypes(method.name, method.request.prototype->GetDescriptor(),
             method.response.prototype->GetDescriptor());
  const auto rule = RuleOf(method.name, checked_by);
  const auto operation = std::make_shared<AnyHandler>(
      [rule, &executor, budget = BudgetOf(*rule), statistics = StatisticsOf(method.name),
       handle = std::move(handle)](AnyMessage request, RequestContext context,
                                   AnyResponder respond) {
        AnyResponder counting =
            Counting(executor.clock(), statistics, context.guard, std::move(respond));
        // The weight of a produce request covers its response.
        if (budget && !context.login.node && rule->name() != "Produce")
          counting = WithinBudget(RequestAccount(*budget, context), std::move(counting));
        RunGuarded(rule->access(), executor, handle, std::move(request), std::move(context),
                   std::move(counting));
      });
  const auto queue = QueueOf(*rule, executor);
  Add(method.name,
      {operation, &executor, rule,
       std::bind_front(ParsingAcceptor, RequestParser{method, operation, BudgetOf(*rule)}, queue),
       queue});
}

std::shared_ptr<RequestQueue> MethodTable::QueueOf(const MethodRule& rule, Executor& executor) {
  if (!BudgetOf(rule) || rule.access().starts_at_once() || rule.is_part()) return nullptr;
  std::shared_ptr<RequestQueue>& queue = queues_[&executor];
  if (queue == nullptr) queue = std::make_shared<RequestQueue>(executor);
  return queue;
}

void MethodTable::CallAny(const char* method, AnyMessage request, RequestContext context,
                          AnyResponder respond) const {
  const Entry& entry = FindEntry(method, context);
  context.guard = gate_->GuardOf(*entry.rule, context);
  const LendingScope lending(*entry.executor);
  if (entry.queue != nullptr) {
    return entry.queue->Add(
        AccountOf(context), method, context.deadline,
        [&operation = OperationOf<AnyHandler>(entry), request = std::move(request), context,
         respond](absl::StatusOr<RequestQueue::Turn> turn) mutable {
          if (!turn.ok()) return respond(turn.status());
          operation(std::move(request), std::move(context),
                    Ending(*std::move(turn), std::move(respond)));
        });
  }
  Executor::Task task = [&operation = OperationOf<AnyHandler>(entry), request = std::move(request),
                         context = std::move(context), respond]() mutable {
    operation(std::move(request), std::move(context), std::move(respond));
  };
  if (scope_ == Scope::kRequests) return entry.executor->Post(std::move(task));
  if (!entry.executor->TryPost(std::move(task)))
    respond(MakeError(v1::OVERLOADED, "too many requests are waiting; try again later"));
}

void MethodTable::CheckTypes(const std::string& name, const google::protobuf::Descriptor* request,
                             const google::protobuf::Descriptor* response) {
  const auto* method = &DescriptorOf(name);
  CHECK(method->input_type() == request && method->output_type() == response)
      << name << " takes " << method->input_type()->full_name() << " and returns "
      << method->output_type()->full_name();
}

std::shared_ptr<const MethodRule> MethodTable::RuleOf(const std::string& method,
                                                      CheckedBy checked_by) const {
  MethodRule rule(method);
  if (checked_by == CheckedBy::kController) rule = rule.ForForwarding();
  if (scope_ == Scope::kParts) rule = rule.ForPart();
  return std::make_shared<MethodRule>(std::move(rule));
}

std::optional<FairBudget> MethodTable::BudgetOf(const MethodRule& rule) const {
  if (rule.access().callers() != v1::AccessRule::USERS) return std::nullopt;
  return gate_->request_memory();
}

StreamAcceptor MethodTable::Admitting(std::shared_ptr<const MethodRule> rule,
                                      const std::string& listener, Executor& executor,
                                      AdmittedAcceptor accept) const {
  // The callback shares `accept`, because a password check may end after the server is destroyed.
  const auto shared_accept = std::make_shared<AdmittedAcceptor>(std::move(accept));
  return [gate = gate_, rule = std::move(rule), listener, &executor,
          shared_accept](std::unique_ptr<ServerStream> stream) {
    const ServerStream& client = *stream;
    gate->Admit(client.proof(), client.caller(),
                {.listener = listener, .peer = client.peer(), .deadline = client.deadline()},
                executor,
                [gate, rule, shared_accept,
                 stream = std::move(stream)](absl::StatusOr<RequestContext> context) mutable {
                  if (!context.ok()) return stream->Finish(context.status());
                  context->guard = gate->GuardOf(*rule, *context);
                  absl::Status allowed = context->guard->CheckCall();
                  if (allowed.ok() || context->login.proof != Login::Proof::kNone)
                    stream->MarkLoggedIn();
                  if (!allowed.ok()) {
                    context->guard->Count({.requests = 1, .errors = 1});
                    return stream->Finish(std::move(allowed));
                  }
                  (*shared_accept)(std::move(stream), *std::move(context));
                });
  };
}

StreamAcceptor MethodTable::RequireLogin(StreamAcceptor accept, Executor& executor) const {
  return Admitting(
      std::make_shared<MethodRule>(MethodRule::AnyUser("ServerReflection")), "", executor,
      [accept = std::move(accept)](std::unique_ptr<ServerStream> stream, const RequestContext&) {
        accept(std::move(stream));
      });
}

void MethodTable::Add(const std::string& name, Entry entry) {
  std::vector<Entry>& entries = operations_[name];
  CHECK(std::ranges::count(entries, entry.executor, &Entry::executor) == 0)
      << name << " is registered twice";
  entries.push_back(std::move(entry));
}

const MethodTable::Entry& MethodTable::FindEntry(std::string_view name,
                                                 const RequestContext& client) const {
  const auto found = operations_.find(name);
  CHECK(found != operations_.end()) << "this node does not offer " << name;
  return found->second[ChooseExecutor(found->second.size(), std::nullopt, client.peer)];
}

std::set<std::string> MethodTable::Names() const {
  std::set<std::string> names;
  for (const auto& [name, entry] : operations_) names.insert(name);
  return names;
}

std::vector<ServerMethod> MethodTable::ServerMethods() const {
  return ServerMethods({.name = kDefaultListener});
}

std::vector<ServerMethod> MethodTable::ServerMethods(const Listener& listener) const {
  std::vector<ServerMethod> methods;
  for (const auto& [name, entries] : operations_) {
    for (const Entry& entry : entries) {
      methods.push_back(
          {name, entry.executor,
           Admitting(entry.rule, listener.name, *entry.executor, entry.make_acceptor(listener))});
    }
  }
  return methods;
}

}  // namespace conclave
