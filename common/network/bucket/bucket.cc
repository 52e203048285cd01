#include "common/network/bucket/bucket.h"

#include "absl/strings/ascii.h"

namespace conclave::bucket {
namespace {

constexpr size_t kMaxKeyBytes = 512;
constexpr uint64_t kSlowestBytesPerSecond = 128 << 10;

}  // namespace

bool IsValidKey(std::string_view key) {
  char previous = '/';
  for (const char c : key) {
    if (!absl::ascii_isalnum(c) && c != '.' && c != '_' && c != '-' && c != '/') return false;
    if (previous == '/' && (c == '/' || c == '.')) return false;
    previous = c;
  }
  return previous != '/' && key.size() <= kMaxKeyBytes;
}

std::string Describe(const BucketRequest& request) {
  using Kind = BucketRequest::Kind;
  if (request.kind == Kind::kGet) return "read " + request.key;
  if (request.kind == Kind::kList) return "list " + request.key + "/";
  if (request.kind == Kind::kDelete) return "delete " + request.key;
  return "write " + request.key;
}

Duration TimeLimitOf(const BucketRequest& request) {
  const uint64_t bytes = request.range ? request.range->size : request.body.size();
  return Duration::Seconds(30 + static_cast<int64_t>(bytes / kSlowestBytesPerSecond));
}

}  // namespace conclave::bucket
