#ifndef CONCLAVE_COMMON_NETWORK_RPC_REQUEST_CONTEXT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_REQUEST_CONTEXT_H_

#include <memory>
#include <string>

#include "common/base/types/time.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/login.h"
#include "common/network/transport/library_name.h"

namespace conclave {

class JointWait;
class ShareCredit;

// Describes who sent a request, from where, and how long the client waits. The code that receives
// requests of a protocol fills it in. Operations, and checks that run before them, read it.
struct RequestContext {
  Login login = {};
  // The name that the client gives itself, for logs and quotas. Not authenticated. May be empty.
  std::string client_id = {};
  // The client reports this value itself, and it may be empty. A forwarded request does not carry
  // it.
  LibraryName library = {};
  // The name of the listener that received the request.
  std::string listener = {};
  // The network address of the client. If a broker has forwarded the request, this is still the
  // address of the client.
  std::string peer = {};
  // The IP address for which the client claims to act, such as the browser of a console's user. It
  // is not authenticated, so only the audit log may use it.
  std::string forwarded_for = {};
  // The time at which the client stops waiting.
  MonotonicTime deadline = MonotonicTime::Never();
  // Set if a broker has sent the request to a controller; see Caller.broker_history.
  std::string broker_history = {};
  // The share that the request has of its listener's memory for waiting requests; may be nullptr.
  // It is released with the last copy, so a handler should not keep the context while it waits.
  std::shared_ptr<void> memory_share = nullptr;
  // True if the protocol keeps its client within the quota itself, as Kafka's does. The bytes are
  // still counted, but the operation is not delayed. Such a protocol also counts the requests and
  // errors of its client itself, because one request can call several operations.
  bool is_throttled_by_protocol = false;
  // Set if this is the part of a fetch for one shard.
  std::shared_ptr<JointWait> joint_wait = nullptr;
  // Set if this is the part of a share session for one shard.
  std::shared_ptr<ShareCredit> share_credit = nullptr;
  // MethodTable sets this before an operation runs, and the operation checks each topic or group
  // with it. It is nullptr before that.
  std::shared_ptr<CallGuard> guard = nullptr;
};

// Convert a context for sending it to another node (see caller.proto). The deadline is not
// included, because every call has its own. If `bytes` is not valid, `context` stays unchanged.
std::string SerializeCaller(const RequestContext& context);
void ParseCaller(const std::string& bytes, RequestContext& context);
// Returns the serialized `caller`, which may be empty, with another `broker_history`.
std::string WithBrokerHistory(const std::string& caller, const std::string& broker_history);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_CONTEXT_H_
