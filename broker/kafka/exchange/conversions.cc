#include "broker/kafka/exchange/conversions.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::kafka {
namespace {

constexpr size_t kMaxItemsPerRequest = 100'000;

}  // namespace

std::string NativeTopicName(std::string_view name) {
  // In a native request, the empty name would mean that the name is absent.
  if (name.empty()) return " ";
  return ToValidUtf8(name.substr(0, kMaxTopicNameLength + 1));
}

absl::Status CheckItemCount(size_t count) {
  if (count <= kMaxItemsPerRequest) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "the request names ", count,
                   " topics or partitions; the limit is ", kMaxItemsPerRequest);
}

}  // namespace conclave::kafka
