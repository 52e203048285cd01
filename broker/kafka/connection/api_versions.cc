#include "broker/kafka/connection/api_versions.h"

#include "common/kafka/api.h"
#include "common/kafka/messages/api_versions.h"

namespace conclave::kafka {

Buffer AnswerApiVersions(const ApiTable& apis, const RequestHeader& header) {
  ApiVersionsResponse response;
  const bool is_known = FindApi(header.api_key)->HasVersion(header.api_version);
  if (!is_known) response.error_code = ErrorCode::kUnsupportedVersion;
  for (const Api& api : Apis()) {
    if (api.key != ApiKey::kApiVersions && (!is_known || apis.Find(api.key) == nullptr)) continue;
    // librdkafka up to 2.11.0 does not compress unless Produce 0 is listed (KAFKA-18659).
    const int16_t first = api.key == ApiKey::kProduce ? int16_t{0} : api.min_version;
    response.api_keys.push_back({static_cast<int16_t>(api.key), first, api.max_version});
  }
  return WriteResponse(is_known ? header.api_version : int16_t{0}, header.correlation_id, response);
}

}  // namespace conclave::kafka
