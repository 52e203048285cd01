#ifndef CONCLAVE_COMMON_NETWORK_RPC_CALL_GUARD_H_
#define CONCLAVE_COMMON_NETWORK_RPC_CALL_GUARD_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"
#include "common/network/rpc/client_counts.h"
#include "common/network/rpc/permissions.h"

namespace conclave {

// Applies a method's AccessRule to one request or stream. MethodTable calls it for every protocol.
//
// Not thread-safe; use it on the executor of the operation.
class CallGuard : public Permissions {
 public:
  // Checks the client's login, and the permissions that do not depend on the request's contents.
  virtual absl::Status CheckCall() = 0;
  // Authorizes one message: runs CheckCall(), and then checks the fields that the access rule
  // names, such as a group id.
  virtual absl::Status CheckMessage(const google::protobuf::Message&) = 0;

  // Returns true if the client can lose its access, so that an open stream must be re-authorized
  // periodically.
  virtual bool CanBeRevoked() const { return false; }
  // Returns true if the ACLs have changed since the last call.
  virtual bool HaveAclsChanged() { return false; }

  // Returns the client's quota for this method, in bytes per second.
  virtual std::optional<int64_t> Quota() { return std::nullopt; }
  // Counts bytes against the quota.
  virtual void Charge(size_t /*bytes*/) {}
  // Returns how long the client must wait until it is within its quota again.
  virtual Duration ThrottleTime() { return Duration(); }
  // Counts a request against the client's quota for requests. Returns how long the client must
  // pause, which is at most one second.
  virtual Duration ChargeRequest() { return Duration(); }
  // Counts a new connection against the quota of the client's address. Returns how long the
  // connection must wait, or nullopt if it must be closed.
  virtual std::optional<Duration> ChargeConnection() { return Duration(); }

  // These functions update the broker's per-client statistics. They may be called on any thread.
  // `payloads` are the record batches of the message; see WithPayloads.
  virtual void CountRequest(const google::protobuf::Message&,
                            std::span<const Buffer> /*payloads*/) const {}
  virtual void CountResponse(const google::protobuf::Message&,
                             std::span<const Buffer> /*payloads*/) const {}
  // Counts a call or a stream that has ended with an error.
  virtual void CountFailure() const {}
  virtual void Count(const ClientCounts&) const {}

  // Returns a function that writes an administrative change to the audit log. It takes the error
  // or the response, and may be called on any thread. The result is empty if there is no audit log.
  using AuditOutcome = std::function<void(const absl::Status&, const google::protobuf::Message*)>;
  virtual AuditOutcome BeginAudit(const google::protobuf::Message& /*request*/) { return nullptr; }
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_CALL_GUARD_H_
