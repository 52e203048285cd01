#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_SECURITY_CONTEXT_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_SECURITY_CONTEXT_H_

#include <atomic>
#include <cstdint>
#include <string>
#include <utility>

#include "common/base/clock/clock.h"
#include "common/base/types/ids.h"
#include "common/data/config/security_config.h"
#include "common/data/metadata/quota_set.h"
#include "common/network/rpc/request_context.h"
#include "common/security/access/policy_store.h"
#include "common/security/access/rate_buckets.h"
#include "common/security/audit/audit_log.h"
#include "common/security/clients/client_table.h"
#include "conclave/v1/access.pb.h"

namespace conclave::security {

// The state that the checks of all requests to a node share. Thread-safe.
struct SecurityContext {
  const SecurityConfig::Mode mode;
  const ClusterId cluster_id;
  const Clock& clock;
  // Is nullptr if the node has no audit log.
  AuditLog* const audit;
  PolicyStore policy = {};
  // The token buckets of the byte quotas. Those with QUOTA_KIND_NONE limit the bytes that a user's
  // administrative changes add to the audit log.
  RateBuckets<std::pair<v1::QuotaKind, QuotaSet::Key>> quotas = {};
  RateBuckets<QuotaSet::Key> request_quotas = {};
  RateBuckets<std::string> connection_quotas = {};
  // True if this node keeps per-client statistics. Controllers keep none, because the forwarding
  // broker has already counted each request.
  std::atomic<bool> counts_clients = false;
  ClientTable clients = {};

  // Counters for the metrics. Denials are also counted in the mode kLogOnly.
  std::atomic<uint64_t> failed_logins = 0;
  std::atomic<uint64_t> denials = 0;
  std::atomic<uint64_t> throttled_produces = 0;
  std::atomic<uint64_t> throttled_fetches = 0;
  std::atomic<uint64_t> throttled_requests = 0;
  std::atomic<uint64_t> throttled_connections = 0;
  std::atomic<uint64_t> refused_connections = 0;

  // Adds the description of the client to `event`, and writes it to the audit log.
  void Audit(AuditEvent event, const RequestContext& client) const {
    if (audit == nullptr) return;
    if (event.principal.empty()) event.principal = client.login.principal;
    event.peer = client.peer;
    event.forwarded_for = client.forwarded_for;
    event.listener = client.listener;
    event.client_id = client.client_id;
    audit->Record(event);
  }
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_SECURITY_CONTEXT_H_
