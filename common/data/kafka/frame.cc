#include "common/data/kafka/frame.h"

#include "absl/strings/str_cat.h"
#include "common/data/kafka/api.h"

namespace conclave::kafka {
namespace {

// A client must read the response to ApiVersions before it knows the broker's versions, so its
// header never has tagged fields (KIP-511).
bool ResponseHeaderCanHaveTags(ApiKey key) { return key != ApiKey::kApiVersions; }

absl::Status CannotRead(const std::string& what, const std::string& problem) {
  return absl::InvalidArgumentError(absl::StrCat("cannot read ", what, ": ", problem));
}

std::string NameAndVersion(const MessageType& type, int16_t version) {
  return absl::StrCat(type.name, " version ", version);
}

}  // namespace

absl::Status ReadRequestHeader(Reader& in, RequestHeader& header) {
  header = RequestHeader();
  // The client id has a length of two bytes even in flexible versions.
  in.set_flexible(false);
  in.Fixed("api_key", header.api_key);
  in.Fixed("api_version", header.api_version);
  in.Fixed("correlation_id", header.correlation_id);
  if (!in.ok()) return CannotRead("the header of a request", in.error());

  const Api* api = FindApi(header.api_key);
  if (api == nullptr || !api->HasVersion(header.api_version)) {
    Reader attempt = in;
    attempt.NullableString("client_id", /*allow_null=*/true, header.client_id);
    if (!attempt.ok()) header.client_id.reset();
    return absl::OkStatus();
  }
  in.NullableString("client_id", /*allow_null=*/true, header.client_id);
  in.set_flexible(header.api_version >= api->first_flexible_version);
  in.SkipTags("tagged_fields");
  if (in.ok()) return absl::OkStatus();
  return CannotRead(
      absl::StrCat("the header of ", api->name, "Request version ", header.api_version),
      in.error());
}

namespace frame_internal {

absl::Status BeginMessage(Reader& in, const MessageType& type, int16_t version) {
  if (version < type.min_version || version > type.max_version) {
    return CannotRead(
        NameAndVersion(type, version),
        absl::StrCat("the supported versions are ", type.min_version, " to ", type.max_version));
  }
  in.set_flexible(type.IsFlexible(version));
  return absl::OkStatus();
}

absl::Status EndMessage(const Reader& in, const MessageType& type, int16_t version) {
  return in.ok() ? absl::OkStatus() : CannotRead(NameAndVersion(type, version), in.error());
}

absl::Status ReadResponseHeader(Reader& in, ApiKey key, const MessageType& type, int16_t version,
                                int32_t& correlation_id) {
  in.set_flexible(type.IsFlexible(version));
  in.Fixed("correlation_id", correlation_id);
  if (ResponseHeaderCanHaveTags(key)) in.SkipTags("tagged_fields");
  if (in.ok()) return absl::OkStatus();
  return CannotRead("the header of " + NameAndVersion(type, version), in.error());
}

absl::Status ReadEmbeddedVersion(Reader& in, const MessageType& type, int16_t& version) {
  in.Fixed("version", version);
  version = std::min(version, type.max_version);
  return in.ok() ? absl::OkStatus() : CannotRead(type.name, in.error());
}

void WriteRequestHeader(Writer& out, ApiKey key, bool flexible, const RequestHeader& header) {
  out.Fixed(static_cast<int16_t>(key));
  out.Fixed(header.api_version);
  out.Fixed(header.correlation_id);
  out.NullableString(/*allow_null=*/true, header.client_id);
  out.set_flexible(flexible);
  out.TagCount(0);
}

void WriteResponseHeader(Writer& out, ApiKey key, int32_t correlation_id) {
  out.Fixed(correlation_id);
  if (ResponseHeaderCanHaveTags(key)) out.TagCount(0);
}

}  // namespace frame_internal
}  // namespace conclave::kafka
