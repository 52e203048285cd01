#ifndef CONCLAVE_TOOLS_SCHEMAS_REGISTRY_CLIENT_H_
#define CONCLAVE_TOOLS_SCHEMAS_REGISTRY_CLIENT_H_

#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/clock/clock.h"
#include "conclave/console/decoder.pb.h"
#include "tools/schemas/http_client.h"

namespace conclave::tools::schemas {

// Reads schemas from a Confluent-compatible registry. Not thread-safe.
class RegistryClient {
 public:
  // The limits for one schema with all its references.
  static constexpr Duration kTimeout = Duration::Seconds(5);
  static constexpr size_t kMaxReferences = 200;
  static constexpr size_t kMaxSchemaBytes = size_t{8} << 20;

  // `url` appears in error messages. The clock must outlive this object.
  RegistryClient(std::string url, HttpGet get, const Clock& clock)
      : url_(std::move(url)), get_(std::move(get)), clock_(clock) {}

  // Returns a schema with its references. RESOURCE_NOT_FOUND and INVALID_RECORD concern only this
  // schema. Every other error means that the registry is currently unavailable.
  absl::StatusOr<v1::decoder::Schema> Fetch(const std::string& schema_id);

 private:
  struct Download;

  // Downloads the schema at `path` and the schemas that it references. Adds them to `download`, the
  // referenced schemas first.
  absl::Status AddFile(const std::string& path, const std::string& name, Download& download);
  absl::StatusOr<std::string> ReadBody(const std::string& path, Download& download);

  const std::string url_;
  const HttpGet get_;
  const Clock& clock_;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_REGISTRY_CLIENT_H_
