#ifndef CONCLAVE_TOOLS_CLI_BASE_OPTION_CHECKS_H_
#define CONCLAVE_TOOLS_CLI_BASE_OPTION_CHECKS_H_

#include <cstdint>
#include <functional>
#include <string>

#include "tools/cli/base/command_line.h"

// Checks for the values of options. A refused value is reported as wrong usage.
namespace conclave::tools {

// Accepts a whole number from `least` to the greatest 64-bit number.
ValueCheck WholeNumber(int64_t least);

// Accepts a number in this range, with or without a fraction, but not "nan".
ValueCheck Number(double least, double most);

// Accepts valid UTF-8, which protobuf strings require.
ValueCheck Utf8Text();

// Accepts the name of a consumer group: valid UTF-8, and not empty.
ValueCheck GroupName();

// Refuses an empty text, which usually comes from a shell variable that is not set.
ValueCheck NotEmpty();

// Accepts "key=value", and each key only once. The check remembers the keys, so each option needs a
// separate check.
ValueCheck KeyValue();

// Accepts "name=value". The value may be empty, and names may be repeated.
ValueCheck NameAndValue();

// Returns a function for Option::Transform() that accepts the times of TimeParser, and stores them
// in milliseconds since 1970. Relative times such as "1h" count back from the time at which the
// command line is parsed.
std::function<std::string(std::string& text)> TimeToMilliseconds();

// For Option::Transform(): replaces the old words "beginning" and "end" by Kafka's "earliest" and
// "latest".
std::string ToKafkaPosition(std::string& text);

// Return functions for Option::Transform() that convert a number with a unit, such as 2m or 1GiB,
// to the unit of the option. A plain number stays unchanged.
std::function<std::string(std::string& text)> DurationToSeconds();
std::function<std::string(std::string& text)> DurationToMilliseconds();
std::function<std::string(std::string& text)> SizeToBytes();

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_OPTION_CHECKS_H_
