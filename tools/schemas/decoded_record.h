#ifndef CONCLAVE_TOOLS_SCHEMAS_DECODED_RECORD_H_
#define CONCLAVE_TOOLS_SCHEMAS_DECODED_RECORD_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/data/record/record_view.h"
#include "tools/inspect/record_filter.h"

namespace conclave::tools::schemas {

// The result of decoding a key or a value that has a schema id.
struct DecodedPart {
  std::string schema_id;
  // Why the bytes could not be decoded. The other members are set only if it is OK.
  absl::Status status = {};
  // The type of the schema: AVRO, PROTOBUF or JSON.
  std::string format = {};
  // The decoded data, as JSON in one line.
  std::string json = {};
};

// Returns true if an error concerns only one record or one schema. Other errors, such as a registry
// that does not answer, say nothing about the record.
bool IsFaultOfRecord(const absl::Status& error);

struct DecodedRecord {
  // The decoded key and value. Each is nullopt if it has no schema id.
  std::optional<DecodedPart> key;
  std::optional<DecodedPart> value;

  // Returns a view of `record` whose key and value are replaced by their decoded JSON, where it
  // exists. The view must not outlive this object.
  RecordView AppliedTo(const RecordView& record) const;
  // Applies the filter to the decoded key and value. A key that is a JSON string also matches
  // without its quotes.
  bool Matches(const RecordFilter& filter, const RecordView& record) const;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_DECODED_RECORD_H_
