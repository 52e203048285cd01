#include "common/network/grpc/grpc_convert.h"

#include <glog/logging.h>
#include <grpcpp/support/slice.h>

#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::grpc_transport {
namespace {

// Copying fewer bytes than this costs less than sharing them.
constexpr size_t kCopyBelowBytes = 256;

using Owner = std::shared_ptr<const void>;

// An error travels in HTTP/2 headers, of which most clients accept 8 KiB. Its message is there
// three times: twice in the short form, and once in the long form. Encoding can triple a size.
constexpr size_t kShortMessageBytes = 900;
constexpr size_t kLongMessageBytes = 2500;

// Removes the middle of a long text, because an error ends with its advice.
std::string Shortened(const std::string& text, size_t bytes) {
  if (text.size() <= bytes) return text;
  return absl::StrCat(ToValidUtf8(text.substr(0, bytes / 2)), " [", text.size() - bytes,
                      " bytes left out] ", ToValidUtf8(text.substr(text.size() - bytes / 2)));
}

}  // namespace

grpc::ByteBuffer ToByteBuffer(const Buffer& buffer) {
  std::vector<grpc::Slice> slices;
  slices.reserve(buffer.slices().size());
  for (const Slice& slice : buffer.slices()) {
    if (slice.size() < kCopyBelowBytes) {
      slices.emplace_back(slice.data(), slice.size());
    } else {
      slices.emplace_back(
          const_cast<char*>(slice.data()), slice.size(),
          [](void* owner) { delete static_cast<Owner*>(owner); }, new Owner(slice.owner()));
    }
  }
  return grpc::ByteBuffer(slices.data(), slices.size());
}

Buffer FromByteBuffer(const grpc::ByteBuffer& bytes) {
  std::vector<grpc::Slice> slices;
  Buffer buffer;
  // Dump fails only for an invalid buffer, and a completed read never returns one.
  if (!bytes.Valid() || !bytes.Dump(&slices).ok()) return buffer;
  for (grpc::Slice& slice : slices) {
    // A small grpc::Slice stores its bytes inside the object, so take the address after moving it
    // to its final place.
    auto owner = std::make_shared<grpc::Slice>(std::move(slice));
    const char* data = reinterpret_cast<const char*>(owner->begin());
    const size_t size = owner->size();
    buffer.Append(Slice(std::move(owner), data, size));
  }
  return buffer;
}

grpc::Status ToGrpcStatus(const absl::Status& status) {
  if (status.ok()) return grpc::Status::OK;
  v1::Error error = ErrorFromStatus(status);
  v1::StatusDetails details;
  details.set_code(static_cast<int>(status.code()));
  details.set_message(Shortened(error.message(), kShortMessageBytes));
  error.set_message(Shortened(error.message(), kLongMessageBytes));
  CHECK(details.add_details()->PackFrom(error));
  // gRPC and absl use the same numbers for status codes.
  return grpc::Status(static_cast<grpc::StatusCode>(status.code()), details.message(),
                      details.SerializeAsString());
}

absl::Status FromGrpcStatus(const grpc::Status& status, const std::string& where) {
  if (status.ok()) return absl::OkStatus();
  v1::StatusDetails details;
  if (details.ParseFromString(status.error_details())) {
    for (const auto& any : details.details()) {
      v1::Error error;
      if (any.UnpackTo(&error) && error.code() != v1::NONE) return StatusFromError(error);
    }
  }
  const auto code = static_cast<absl::StatusCode>(status.error_code());
  const std::string reason = absl::StrCat(where, ": ", status.error_message());
  // A plain gRPC server answers a call to an unknown method this way. Conclave's own errors carry
  // details and were handled above.
  if (code == absl::StatusCode::kUnimplemented) {
    return MakeError(v1::UNSUPPORTED_VERSION, reason,
                     status.error_message().empty() ? "it" : "; it",
                     " is not a Conclave server, or has another version");
  }
  return absl::Status(code, reason);
}

}  // namespace conclave::grpc_transport
