#ifndef CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_METER_H_
#define CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_METER_H_

#include <span>

#include "common/base/buffer/buffer.h"
#include "common/base/clock/clock.h"
#include "common/network/rpc/client_counts.h"
#include "common/security/clients/client_key.h"
#include "common/security/clients/client_table.h"

namespace google::protobuf {
class Message;
}

namespace conclave::security {

// Counts the messages of one call, stream or connection in the per-client statistics (ClientTable).
// CallGuard documents the methods. The requests and errors of a Kafka client are counted only
// through Count(). Thread-safe.
class ClientMeter {
 public:
  // `table`, `clock` and the texts of `key` must outlive this object.
  ClientMeter(ClientTable& table, const Clock& clock, const ClientKeyView& key)
      : table_(table), clock_(clock), key_(key.Hashed()) {}

  void CountRequest(const google::protobuf::Message& request,
                    std::span<const Buffer> payloads) const;
  void CountResponse(const google::protobuf::Message& response,
                     std::span<const Buffer> payloads) const;
  void CountFailure() const;
  void Count(const ClientCounts& counts) const;

 private:
  ClientTable& table_;
  const Clock& clock_;
  const ClientKeyView key_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_METER_H_
