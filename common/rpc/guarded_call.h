#ifndef CONCLAVE_COMMON_RPC_GUARDED_CALL_H_
#define CONCLAVE_COMMON_RPC_GUARDED_CALL_H_

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/status/statusor.h"
#include "common/error/error.h"
#include "common/executor/executor.h"
#include "common/rpc/call_guard.h"
#include "common/rpc/guarded_message.h"
#include "common/rpc/request_context.h"
#include "common/rpc/responder.h"

namespace conclave {

// Applies the guard in `context` to a unary call, and then passes the call to `handle`. A client
// that is over its quota waits first. `handle` must outlive the tasks of `executor`.
template <class Request, class Response, class Handle>
void RunGuarded(const v1::AccessRule& rule, Executor& executor, const Handle& handle,
                Request request, RequestContext context, Responder<Response> respond) {
  const std::shared_ptr<CallGuard> guard = context.guard;
  if (absl::Status allowed = guard->CheckMessage(ProtoOf(request)); !allowed.ok()) {
    return respond(std::move(allowed));
  }
  if (rule.quota() != v1::QUOTA_KIND_NONE && guard->Quota()) {
    const Duration wait = context.is_throttled_by_protocol ? Duration() : guard->ThrottleTime();
    const Duration pause = std::min(wait, Duration::Seconds(1));
    // After its deadline, a producer sends the records again. So they must not be stored that late.
    const Duration needed =
        rule.quota() == v1::QUOTA_KIND_PRODUCE ? pause + Duration::Milliseconds(100) : Duration();
    if (wait > Duration() && executor.clock().Now() + needed >= context.deadline) {
      return respond(MakeError(v1::OVERLOADED, "the client is over its quota; send less"));
    }
    if (wait > Duration()) {
      executor.PostAfter(pause, [&rule, &executor, &handle, request = std::move(request),
                                 context = std::move(context), respond]() mutable {
        RunGuarded(rule, executor, handle, std::move(request), std::move(context),
                   std::move(respond));
      });
      return;
    }
    FitToQuota(request, *guard);
    if (rule.quota() == v1::QUOTA_KIND_PRODUCE) ChargeFor(request, *guard);
  }
  CallGuard::AuditOutcome audit = rule.audited() ? guard->BeginAudit(ProtoOf(request)) : nullptr;
  const bool charges_response = rule.quota() == v1::QUOTA_KIND_FETCH;
  if (audit || charges_response) {
    respond = Responder<Response>([guard, audit = std::move(audit), charges_response,
                                   respond](absl::StatusOr<Response> response) mutable {
      if (audit) audit(response.status(), response.ok() ? &ProtoOf(*response) : nullptr);
      if (charges_response && response.ok()) ChargeFor(*response, *guard);
      respond(std::move(response));
    });
  }
  handle(std::move(request), std::move(context), std::move(respond));
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_RPC_GUARDED_CALL_H_
