#include "tests/simulation/controllers/sim_certificates.h"

#include <memory>
#include <string>
#include <utility>

namespace conclave::control_sim {
namespace {

PeerCertificate CertificateOf(const std::string& machine, ClusterId cluster) {
  const std::string rest = machine.substr(machine.find('-') + 1);
  if (machine.starts_with("user-")) return {.common_name = rest};
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    if (machine.starts_with(std::string(RoleName(role)) + "-"))
      return {.node = NodeName{cluster, role, std::stoi(rest)}};
  }
  return {.common_name = machine, .admin_of = cluster};
}

class CertifiedStream : public ServerStream {
 public:
  CertifiedStream(std::unique_ptr<ServerStream> stream, ClusterId cluster)
      : stream_(std::move(stream)), cluster_(cluster) {}

  PeerProof proof() const override {
    return {true, std::make_shared<PeerCertificate>(CertificateOf(peer(), cluster_))};
  }

  void Start(StreamHandler* handler) override { stream_->Start(handler); }
  void Send(Buffer message) override { stream_->Send(std::move(message)); }
  size_t pending_bytes() const override { return stream_->pending_bytes(); }
  void SetReading(bool reading) override { stream_->SetReading(reading); }
  void Finish(absl::Status status) override { stream_->Finish(std::move(status)); }
  std::string peer() const override { return stream_->peer(); }
  MonotonicTime deadline() const override { return stream_->deadline(); }
  std::string caller() const override { return stream_->caller(); }

 private:
  const std::unique_ptr<ServerStream> stream_;
  const ClusterId cluster_;
};

}  // namespace

std::vector<ServerMethod> WithCertificates(std::vector<ServerMethod> methods, ClusterId cluster) {
  for (ServerMethod& method : methods) {
    method.accept = [accept = method.accept, cluster](std::unique_ptr<ServerStream> stream) {
      accept(std::make_unique<CertifiedStream>(std::move(stream), cluster));
    };
  }
  return methods;
}

}  // namespace conclave::control_sim
