#include "broker/bucket/format/sealed_message.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "common/data/record/batch_header.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

constexpr size_t kSealBytes = 4;

}  // namespace

absl::StatusOr<std::string> Seal(const google::protobuf::Message& message, const std::string& key,
                                 FeatureLevel level) {
  RETURN_IF_ERROR(CheckLevel(message, level));
  std::string bytes = message.SerializeAsString();
  if (bytes.size() + kSealBytes > kMaxSealedBytes) {
    return MakeError(v1::MESSAGE_TOO_LARGE, "the object ", key, " would need ", bytes.size(),
                     " bytes to describe its records");
  }
  char seal[kSealBytes];
  StoreBigEndian(ExtendCrc32c(Crc32c(key), bytes), seal);
  bytes.append(seal, kSealBytes);
  return bytes;
}

absl::Status Unseal(const Buffer& bytes, const std::string& key,
                    google::protobuf::Message& message) {
  if (bytes.size() < kSealBytes || bytes.size() > kMaxSealedBytes)
    return DamagedObject(key, "it has an impossible size");
  std::string body = bytes.ToString();
  const auto seal = LoadBigEndian<uint32_t>(&body[body.size() - kSealBytes]);
  body.resize(body.size() - kSealBytes);
  if (seal != ExtendCrc32c(Crc32c(key), body)) return DamagedObject(key, "its checksum is wrong");
  if (!message.ParseFromString(body)) return DamagedObject(key, "it has no valid message");
  return CheckKnown(message);
}

absl::Status DamagedObject(const std::string& key, const std::string& problem) {
  return bucket::BucketError(
      bucket::Failure::kDamaged,
      absl::StrCat("the object ", key, " in the bucket is damaged: ", problem,
                   ". If the store keeps versions of its objects, restore the first version"));
}

}  // namespace conclave::bucket
