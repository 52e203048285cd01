#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_MODE_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_MODE_H_

#include <memory>
#include <string>

#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// The fields of a v1::FetchRequest that say which records the client gets, in which form, and from
// which replica.
struct FetchMode {
  bool decode = false;
  bool read_committed = false;
  // The client's rack; nullptr if it has none. All partitions of a request share this string.
  std::shared_ptr<const std::string> client_rack = nullptr;
  bool accepts_redirect = false;
  bool kafka_rules = false;

  static FetchMode Of(const v1::FetchRequest& request) {
    const std::string& rack = request.client_rack();
    return {request.decode(), request.read_committed(),
            rack.empty() ? nullptr : std::make_shared<const std::string>(rack),
            request.accepts_redirect(), request.kafka_rules()};
  }

  void CopyTo(v1::FetchRequest& request) const {
    request.set_decode(decode);
    request.set_read_committed(read_committed);
    request.set_client_rack(client_rack == nullptr ? "" : *client_rack);
    request.set_accepts_redirect(accepts_redirect);
    request.set_kafka_rules(kafka_rules);
  }
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_MODE_H_
