#include "common/network/rpc/guarded_call.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/guarded_message.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave {

namespace {

void CheckAndRun(const v1::AccessRule& rule, Executor& executor, const AnyHandler& handle,
                 AnyMessage request, RequestContext context, AnyResponder respond) {
  const std::shared_ptr<CallGuard> guard = context.guard;
  if (absl::Status allowed = guard->CheckMessage(request.proto()); !allowed.ok()) {
    return respond(std::move(allowed));
  }
  if (rule.quota() != v1::QUOTA_KIND_NONE && guard->Quota()) {
    const Duration wait = context.is_kafka ? Duration() : guard->ThrottleTime();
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
        CheckAndRun(rule, executor, handle, std::move(request), std::move(context),
                    std::move(respond));
      });
      return;
    }
    if (auto* fetch = request.As<v1::FetchRequest>()) FitToQuota(*fetch, *guard);
    if (rule.quota() == v1::QUOTA_KIND_PRODUCE) guard->Charge(request.ByteSize());
  }
  CallGuard::AuditOutcome audit = rule.audited() ? guard->BeginAudit(request.proto()) : nullptr;
  const bool charges_response = rule.quota() == v1::QUOTA_KIND_FETCH;
  if (audit || charges_response) {
    respond = AnyResponder([guard, audit = std::move(audit), charges_response,
                            respond](absl::StatusOr<AnyMessage> response) mutable {
      if (audit) audit(response.status(), response.ok() ? &response->proto() : nullptr);
      if (charges_response && response.ok() && guard->Quota()) guard->Charge(response->ByteSize());
      respond(std::move(response));
    });
  }
  handle(std::move(request), std::move(context), std::move(respond));
}

}  // namespace

void RunGuarded(const v1::AccessRule& rule, Executor& executor, const AnyHandler& handle,
                AnyMessage request, RequestContext context, AnyResponder respond) {
  context.guard->CountRequest(request.proto(), request.payloads());
  const Duration pause = context.is_kafka ? Duration() : context.guard->ChargeRequest();
  if (pause <= Duration()) {
    return CheckAndRun(rule, executor, handle, std::move(request), std::move(context),
                       std::move(respond));
  }
  // The pause must not make the request time out, because a producer would then send it again.
  const Duration longest = std::max((context.deadline - executor.clock().Now()) / 4, Duration());
  executor.PostAfter(std::min(pause, longest), [&rule, &executor, &handle,
                                                request = std::move(request),
                                                context = std::move(context), respond]() mutable {
    CheckAndRun(rule, executor, handle, std::move(request), std::move(context), std::move(respond));
  });
}

}  // namespace conclave
