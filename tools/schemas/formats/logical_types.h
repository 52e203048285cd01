#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_LOGICAL_TYPES_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_LOGICAL_TYPES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace conclave::tools::schemas {

// Returns ISO 8601 for a number with one of Avro's logical types for dates and times, such as
// "timestamp-millis". Returns nullopt for another type, and for a time of day beyond its range.
std::optional<std::string> TimeText(std::string_view logical_type, int64_t number);

// Returns the digits of an Avro decimal, such as "-12.50". `bytes` is a big-endian number in two's
// complement. Returns nullopt if the number is empty, or if it or the scale is absurdly large.
std::optional<std::string> DecimalText(std::string_view bytes, int64_t scale);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_LOGICAL_TYPES_H_
