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
  // The name and version of the client's library, as the client reports them. The value may be
  // empty. A forwarded request does not carry it.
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
  // Says which metadata the sending broker has seen, so that a controller can detect divergence.
  // Set only in requests from a broker to a controller; see Caller.broker_history.
  std::string broker_history = {};
  // The request's reservation in its listener's memory budget for waiting requests; may be nullptr.
  // It is released with the last copy, so a handler should not keep the context while it waits.
  std::shared_ptr<void> memory_share = nullptr;
  // True for Kafka's protocol, whose layer throttles the client itself. The bytes are
  // still counted, but the operation is not delayed. That layer also counts the requests and
  // errors of its client itself, because one request can call several operations.
  bool is_kafka = false;
  // Lets the shards that serve one fetch wait for data together. Set only in per-shard
  // sub-requests.
  std::shared_ptr<JointWait> joint_wait = nullptr;
  // Tracks how many records all shards together may still send on one share session. Set only in
  // per-shard sub-requests.
  std::shared_ptr<ShareCredit> share_credit = nullptr;
  // Checks the client's permissions for each topic or group. It is nullptr until MethodTable sets
  // it, just before the operation runs.
  std::shared_ptr<CallGuard> guard = nullptr;
};

// Convert a context for sending it to another node (see caller.proto). The deadline is not
// included, because every call has its own. If `bytes` is not valid, `context` stays unchanged.
std::string SerializeCaller(const RequestContext& context);
void ParseCaller(const std::string& bytes, RequestContext& context);
// Returns the serialized `caller`, which may be empty, with its field `broker_history` replaced.
std::string WithBrokerHistory(const std::string& caller, const std::string& broker_history);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_CONTEXT_H_
