#include "common/network/bucket/testing/bucket_contract.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "common/base/buffer/buffer.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

using Kind = BucketRequest::Kind;

void MustPut(const BlockingSend& send, const std::string& key, const std::string& bytes) {
  EXPECT_EQ(send({.kind = Kind::kPut, .key = key, .body = Buffer(bytes)}).status(),
            absl::OkStatus());
}

// Returns the bytes, or the message of the error.
std::string Contents(const BlockingSend& send, const std::string& key,
                     std::optional<ByteRange> range = {}) {
  const auto response = send({.key = key, .range = range});
  return response.ok() ? response->body.ToString() : std::string(response.status().message());
}

std::vector<ObjectInfo> ListedIn(const BlockingSend& send, const std::string& folder) {
  std::vector<ObjectInfo> objects;
  std::string page;
  do {
    const auto response = send({.kind = Kind::kList, .key = folder, .page = page});
    EXPECT_EQ(response.status(), absl::OkStatus());
    if (!response.ok()) break;
    objects.insert(objects.end(), response->objects.begin(), response->objects.end());
    page = response->next_page;
  } while (!page.empty());
  return objects;
}

void ExpectPutsAndGets(const BlockingSend& send) {
  EXPECT_EQ(FailureOf(send({.key = "contract/no/such/object"}).status()), Failure::kNotFound);
  MustPut(send, "contract/empty", "");
  EXPECT_EQ(Contents(send, "contract/empty"), "");
  std::string large(3 << 20, 0);
  for (size_t i = 0; i < large.size(); i += 101) large[i] = static_cast<char>(i);
  // A client repeats a put whose answer it has not received.
  for (int i = 0; i < 2; ++i) MustPut(send, "contract/A_large-one.v1", large);
  EXPECT_TRUE(Contents(send, "contract/A_large-one.v1") == large);
}

void ExpectRanges(const BlockingSend& send) {
  MustPut(send, "contract/digits", "0123456789");
  EXPECT_EQ(Contents(send, "contract/digits", ByteRange{0, 10}), "0123456789");
  EXPECT_EQ(Contents(send, "contract/digits", ByteRange{3, 2}), "34");
  EXPECT_EQ(Contents(send, "contract/digits", ByteRange{9, 1}), "9");
  for (const ByteRange range : {ByteRange{9, 2}, ByteRange{10, 1}, ByteRange{0, 11}}) {
    const absl::Status status = send({.key = "contract/digits", .range = range}).status();
    EXPECT_EQ(FailureOf(status), Failure::kDamaged) << status;
  }
  EXPECT_EQ(FailureOf(send({.key = "contract/missing", .range = ByteRange{0, 1}}).status()),
            Failure::kNotFound);
}

void ExpectConditionalPuts(const BlockingSend& send) {
  BucketRequest request = {
      .kind = Kind::kPutIfAbsent, .key = "contract/claim", .body = Buffer("first")};
  EXPECT_EQ(send(request).status(), absl::OkStatus());
  request.body = Buffer("second");
  EXPECT_EQ(FailureOf(send(request).status()), Failure::kAlreadyExists);
  EXPECT_EQ(Contents(send, "contract/claim"), "first");
}

void ExpectLists(const BlockingSend& send, int many_objects) {
  std::vector<ObjectInfo> expected;
  for (int i = 0; i < many_objects; ++i) {
    expected.push_back({absl::StrFormat("contract/list/%c/%05d", i < 3 ? 'a' : 'b', i), 2});
    MustPut(send, expected.back().key, "12");
  }
  MustPut(send, "contract/list-of-others/1", "");
  EXPECT_TRUE(ListedIn(send, "contract/list") == expected);
  EXPECT_EQ(ListedIn(send, "contract/list/a").size(), 3u);
  EXPECT_EQ(ListedIn(send, "contract/lis").size(), 0u);
}

}  // namespace

BlockingSend WaitingFor(Bucket& bucket) {
  return [&bucket](BucketRequest request) {
    std::promise<absl::StatusOr<BucketResponse>> promise;
    auto result = promise.get_future();
    bucket.Send(std::move(request),
                [promise = std::move(promise)](absl::StatusOr<BucketResponse> response) mutable {
                  promise.set_value(std::move(response));
                });
    return result.get();
  };
}

void ExpectBucketContract(const BlockingSend& send, int many_objects) {
  ExpectPutsAndGets(send);
  ExpectRanges(send);
  ExpectConditionalPuts(send);
  ExpectLists(send, many_objects);
  for (const ObjectInfo& object : ListedIn(send, "contract")) {
    EXPECT_EQ(send({.kind = Kind::kDelete, .key = object.key}).status(), absl::OkStatus());
  }
  EXPECT_EQ(ListedIn(send, "contract").size(), 0u);
  EXPECT_EQ(FailureOf(send({.key = "contract/digits"}).status()), Failure::kNotFound);
  EXPECT_EQ(send({.kind = Kind::kDelete, .key = "contract/digits"}).status(), absl::OkStatus());
}

}  // namespace conclave::bucket
