#ifndef CONCLAVE_TOOLS_CLI_SESSION_DATA_OPTIONS_H_
#define CONCLAVE_TOOLS_CLI_SESSION_DATA_OPTIONS_H_

#include <optional>
#include <string>

#include "client/producer/producer.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/produce.pb.h"

// Functions that the produce, consume and bench commands share. They parse option values, limit
// timeouts and format numbers.
namespace conclave::tools {

// Parses "all", "1" or "0".
std::optional<v1::Acks> AcksFromText(const std::string& text);
// Parses "none", "gzip", "snappy", "lz4" or "zstd".
std::optional<Compression> CompressionFromText(const std::string& text);

// Makes --timeout the delivery timeout of each record, and limits the request timeout to it.
void BoundDelivery(Duration timeout, client::ProducerOptions& options);

// Formats a number with this many digits after the decimal point.
std::string Decimals(double number, int digits);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_DATA_OPTIONS_H_
