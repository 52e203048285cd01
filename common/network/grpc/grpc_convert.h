#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONVERT_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONVERT_H_

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <string>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"

// Conversions between our types and gRPC's types. Only the gRPC transport uses them.
namespace conclave::grpc_transport {

// Converts a Buffer for gRPC. Shares the memory of `buffer` instead of copying it, except for small
// slices.
grpc::ByteBuffer ToByteBuffer(const Buffer& buffer);

// Converts bytes that gRPC has received to a Buffer, without copying them.
Buffer FromByteBuffer(const grpc::ByteBuffer& bytes);

// The result carries the v1::Error of `status` in the standard grpc-status-details-bin trailer.
grpc::Status ToGrpcStatus(const absl::Status& status);

// Returns the v1::Error from the details of `status`. If there is none, the result has gRPC's code
// and message, prefixed with `where` (such as "localhost:7400"). UNIMPLEMENTED then becomes
// UNSUPPORTED_VERSION.
absl::Status FromGrpcStatus(const grpc::Status& status, const std::string& where);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONVERT_H_
