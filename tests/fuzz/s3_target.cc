#include <glog/logging.h>

#include "common/base/bytes/utf8.h"
#include "common/network/bucket/s3/s3_answer.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {

bool FuzzS3(Mutator& mutator) {
  using enum bucket::BucketRequest::Kind;
  constexpr bucket::BucketRequest::Kind kKinds[] = {kList, kGet, kPut, kPutIfAbsent, kDelete};
  constexpr const char* kBodies[] = {
      "<?xml version=\"1.0\"?><ListBucketResult><IsTruncated>true</IsTruncated>"
      "<NextContinuationToken>a&amp;b</NextContinuationToken>"
      "<Contents><Key>prefix/folder%2Fa</Key><Size>12</Size></Contents>"
      "<Contents><Key>prefix/folder/b</Key><Size>0</Size></Contents></ListBucketResult>",
      "<Error><Code>NoSuchKey</Code><Message>The key does not exist.</Message></Error>"};
  bucket::BucketRequest request = {.kind = mutator.Pick(kKinds), .key = "folder"};
  HttpAnswer answer = {
      .status = 200 + static_cast<int>(mutator.Below(mutator.Maybe() ? 400 : 8)),
      .headers = {{"content-range", "bytes 1-9/10"}, {"etag", "1"}, {"x-amz-bucket-region", "eu"}},
      .body = mutator.Pick(kBodies)};
  if (request.kind == kGet && mutator.Maybe())
    request.range = {mutator.Below(2), answer.body.size()};
  for (size_t edits = mutator.Below(6); edits > 0; --edits)
    mutator.Edit(mutator.Below(4) == 3 ? mutator.Pick(answer.headers).second : answer.body);
  const auto response = bucket::ReadS3Answer(request, "prefix/", answer);
  CHECK(IsValidUtf8(std::string(response.status().message())));
  if (bucket::BlamesCredentials(answer) || !response.ok()) return false;
  CHECK(!request.range || response->body.size() == request.range->size);
  for (const bucket::ObjectInfo& object : response->objects)
    CHECK(bucket::IsValidKey(object.key) && object.key.starts_with("folder/")) << object.key;
  return true;
}

}  // namespace conclave::fuzz
