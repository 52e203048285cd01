#ifndef CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEXT_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEXT_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/producer/producer_record.h"
#include "common/data/record/record_view.h"
#include "tools/schemas/decoded_record.h"

// Conversion of records from and to text, for `produce` and `consume`.
namespace conclave::tools {

// Returns a record with the line as its value. With a separator, the text before its first
// occurrence is the key, and the text after it is the value. Returns INVALID_RECORD if the line
// does not contain the separator.
absl::StatusOr<client::ProducerRecord> RecordFromLine(
    std::string line, const std::optional<std::string>& key_separator);

// Parses a separator from the command line: \t is a tab and \\ a backslash. Returns INVALID_REQUEST
// if the text is empty, or if another character follows a backslash.
absl::StatusOr<std::string> KeySeparatorFromText(std::string_view text);

// Reads a record from a JSON object with the optional members `key`, `value`, `headers`,
// `partition` and `timestamp` (milliseconds since 1970). `headers` is an object with a member for
// each header, or a list of objects with `key` and `value`, in which names may be repeated. Keys
// and values are strings, null (the default), or {"base64": "…"}. `topic` and `offset` are ignored,
// so that the output of `consume` can be read. Everything else is refused with INVALID_RECORD; the
// message names the invalid member, or the position of a syntax error in bytes.
absl::StatusOr<client::ProducerRecord> RecordFromJson(const std::string& line);

// Returns a JSON object without a newline, with the members topic, partition, offset, timestamp,
// key, value and headers. Bytes that are not UTF-8 become {"base64": "…"}. An absent key or value
// is null. A decoded key or value is its JSON, and has the further member key_schema_id or
// value_schema_id. If it could not be decoded, key_error or value_error says why.
std::string RecordToJson(const client::TopicPartition& partition, const RecordView& record,
                         const schemas::DecodedRecord& decoded = {});

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEXT_H_
