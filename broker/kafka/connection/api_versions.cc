#include "broker/kafka/connection/api_versions.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "common/data/feature/release.h"
#include "common/data/kafka/api.h"
#include "common/data/kafka/messages/api_versions.h"

namespace conclave::kafka {

namespace {

constexpr int16_t kFirstWithSoftwareName = 3;

// Returns true for letters, digits, "-" and ".", with a letter or digit at both ends (KIP-511).
bool IsSoftwareName(const std::string& text) {
  const auto is_allowed = [](unsigned char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '.';
  };
  return !text.empty() && std::ranges::all_of(text, is_allowed) &&
         absl::ascii_isalnum(static_cast<unsigned char>(text.front())) &&
         absl::ascii_isalnum(static_cast<unsigned char>(text.back()));
}

// Returns false if the request is not valid.
bool ReadLibrary(int16_t version, Reader& body, ConnectionAuthState& access) {
  if (version < kFirstWithSoftwareName) return true;
  ApiVersionsRequest request;
  if (!ReadMessage(body, version, request).ok() || !IsSoftwareName(request.client_software_name) ||
      !IsSoftwareName(request.client_software_version))
    return false;
  access.SetLibrary(
      LibraryName(request.client_software_name + "/" + request.client_software_version));
  return true;
}

void AddFeatures(const Environment& environment, ApiVersionsResponse& response) {
  const FeatureLevel level = environment.addresses.feature_level();
  if (level < kTransactionLevel) return;
  response.finalized_features_epoch = level;
  const auto add = [&](const char* name, int16_t lowest, int16_t highest, int16_t in_use) {
    response.supported_features.push_back({name, lowest, highest});
    response.finalized_features.push_back({name, in_use, in_use});
  };
  // Tools take the release of Kafka from this feature. The number stands for 4.4-IV2.
  constexpr int16_t kMetadataVersion = 33;
  add("metadata.version", kMetadataVersion, kMetadataVersion, kMetadataVersion);
  // Version 1 of groups has the protocol of KIP-848.
  add("group.version", 1, 1, 1);
  // Clients choose their transaction protocol by this feature (KIP-890).
  add("transaction.version", 1, 2, static_cast<int16_t>(environment.transaction_version));
  // Version 2 of share groups has dead letters (KIP-1191).
  if (level >= kShareLevel) add("share.version", 1, 2, 2);
}

}  // namespace

Buffer AnswerApiVersions(const ApiTable& apis, ConnectionState& connection,
                         const RequestHeader& header, Reader& body) {
  ApiVersionsResponse response;
  const bool is_known = FindApi(header.api_key)->HasVersion(header.api_version);
  if (!is_known) response.error_code = ErrorCode::kUnsupportedVersion;
  if (is_known && !ReadLibrary(header.api_version, body, connection.access)) {
    response.error_code = ErrorCode::kInvalidRequest;
    return WriteResponse(header.api_version, header.correlation_id, response);
  }
  AddFeatures(connection.environment, response);
  for (const Api& api : Apis()) {
    if (api.key != ApiKey::kApiVersions && (!is_known || apis.Find(api.key) == nullptr)) continue;
    // librdkafka up to 2.11.0 does not compress unless Produce 0 is listed (KAFKA-18659).
    const int16_t first = api.key == ApiKey::kProduce ? int16_t{0} : api.min_version;
    response.api_keys.push_back({static_cast<int16_t>(api.key), first, api.max_version});
  }
  return WriteResponse(is_known ? header.api_version : int16_t{0}, header.correlation_id, response);
}

}  // namespace conclave::kafka
