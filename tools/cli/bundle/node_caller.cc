#include "tools/cli/bundle/node_caller.h"

#include "common/network/grpc/grpc_transport.h"

namespace conclave::tools {

NodeCaller::NodeCaller(const ClientSecurity& security, Duration timeout)
    : timeout_(timeout),
      executor_(clock_, {.name = "nodes"}),
      transport_(std::make_unique<GrpcTransport>(security)) {}

NodeCaller::~NodeCaller() {
  // The executor must outlive the transport, whose destruction waits for gRPC.
  transport_.reset();
  executor_.Stop();
}

}  // namespace conclave::tools
