#ifndef CONCLAVE_COMMON_NETWORK_RPC_GUARDED_CALL_H_
#define CONCLAVE_COMMON_NETWORK_RPC_GUARDED_CALL_H_

#include <functional>

#include "common/base/executor/executor.h"
#include "common/network/rpc/any_message.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/access.pb.h"

namespace conclave {

// Executes the requests of a unary method.
using AnyHandler = std::function<void(AnyMessage&&, RequestContext&&, AnyResponder&&)>;

// Checks the permissions of a unary call with `context.guard`, and then passes the call to
// `handle`. A client that is over its quota waits first. `handle` must outlive the tasks of
// `executor`.
void RunGuarded(const v1::AccessRule& rule, Executor& executor, const AnyHandler& handle,
                AnyMessage request, RequestContext context, AnyResponder respond);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_GUARDED_CALL_H_
