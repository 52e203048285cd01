#ifndef CONCLAVE_COMMON_NETWORK_RPC_ALLOW_ALL_GUARD_H_
#define CONCLAVE_COMMON_NETWORK_RPC_ALLOW_ALL_GUARD_H_

#include "common/network/rpc/call_guard.h"

namespace conclave {

// Allows everything. Use it only for the work of a node itself, and in tests.
class AllowAllGuard : public CallGuard {
 public:
  absl::Status CheckCall() override { return absl::OkStatus(); }
  absl::Status CheckMessage(const google::protobuf::Message&) override { return absl::OkStatus(); }
  absl::Status CheckItem(std::string_view) override { return absl::OkStatus(); }
  absl::Status Check(v1::AclOperation, v1::ResourceType, std::string_view) override {
    return absl::OkStatus();
  }
  bool Allows(v1::AclOperation, v1::ResourceType, std::string_view) override { return true; }
  absl::Status CheckProducer() override { return absl::OkStatus(); }
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_ALLOW_ALL_GUARD_H_
