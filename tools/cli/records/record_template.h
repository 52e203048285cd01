#ifndef CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEMPLATE_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEMPLATE_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "common/data/record/record_view.h"

namespace conclave::tools {

// A text with fields that each record fills in, such as "{partition}:{offset} {key} {value}\n".
//
// The fields are {topic}, {partition}, {offset}, {time} (ISO 8601 in UTC), {timestamp}
// (milliseconds since 1970), {key}, {value}, {headers} (NAME=VALUE, separated by commas) and
// {header:NAME} (the value of the first header with this name). A record without a key, value or
// header prints nothing there. The escapes are \n, \t, \0, \\ and \{.
class RecordTemplate {
 public:
  // Parses a template. Returns INVALID_REQUEST for an unknown field or escape; the message lists
  // the valid ones.
  static absl::StatusOr<RecordTemplate> Parse(std::string_view text);

  // Appends the text for a record to `output`.
  void AppendTo(std::string& output, const client::TopicPartition& partition,
                const RecordView& record) const;

 private:
  enum class Field {
    kText,
    kTopic,
    kPartition,
    kOffset,
    kTime,
    kTimestamp,
    kKey,
    kValue,
    kHeaders,
    kHeader,
  };
  struct Part {
    Field field;
    // The literal text if `field` is kText, or the header name if `field` is kHeader.
    std::string text;
  };

  static absl::StatusOr<Part> ParseField(std::string_view name);

  std::vector<Part> parts_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_RECORD_TEMPLATE_H_
