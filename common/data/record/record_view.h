#ifndef CONCLAVE_COMMON_DATA_RECORD_RECORD_VIEW_H_
#define CONCLAVE_COMMON_DATA_RECORD_RECORD_VIEW_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/types/ids.h"

namespace conclave {

// The key and the value of a record header. As in Kafka, a value may be null, which is different
// from empty.
struct HeaderView {
  std::string_view key;
  std::optional<std::string_view> value;

  friend bool operator==(const HeaderView&, const HeaderView&) = default;
};

// A record that does not own its bytes. It usually points into a batch.
struct RecordView {
  // BatchReader sets this offset. BatchBuilder ignores it and numbers the records itself.
  Offset offset;
  // The timestamp in milliseconds since 1970.
  int64_t timestamp_ms = 0;
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  std::vector<HeaderView> headers;

  friend bool operator==(const RecordView&, const RecordView&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_RECORD_VIEW_H_
