#include "common/network/bucket/connection/bucket_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/posix_file_system.h"
#include "common/network/bucket/directory_bucket.h"
#include "common/network/bucket/testing/bucket_contract.h"
#include "common/network/http/http_server.h"

namespace conclave::bucket {
namespace {

TEST(BucketConnectionTest, ServesADirectoryOnItsOwnThreads) {
  const std::string directory = testing::TempDir() + "bucket-connection";
  PosixFileSystem fs;
  ASSERT_EQ(DirectoryBucket::Create(fs, directory), absl::OkStatus());
  const auto connection = BucketConnection::Open(*BucketUrl::Parse("file://" + directory), {});
  ExpectBucketContract(WaitingFor(connection->for_writes()), 10);

  std::atomic<int> winners = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&, i] {
      const BucketRequest claim = {
          .kind = BucketRequest::Kind::kPutIfAbsent, .key = "claim", .body = Buffer("mine")};
      winners +=
          WaitingFor(i % 2 == 0 ? connection->for_reads() : connection->for_writes())(claim).ok()
              ? 1
              : 0;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(winners, 1);
}

TEST(BucketConnectionTest, SignsRequestsToAStoreOnBothPaths) {
  std::promise<std::string> authorization;
  const auto server = *HttpServer::Start(
      {"127.0.0.1", 0}, [&](const HttpRequest& request, const HttpServer::Respond& respond) {
        if (request.path == "/logs/unanswered")
          return authorization.set_value(request.Header("authorization"));
        respond([] { return HttpResponse{200, "contents"}; });
      });
  const std::string file = testing::TempDir() + "credentials";
  PosixFileSystem fs;
  ASSERT_TRUE(
      WriteFileAtomically(fs, file, "aws_access_key_id = id\naws_secret_access_key = secret").ok());
  const auto connection =
      BucketConnection::Open(*BucketUrl::Parse("s3://logs?endpoint=http://" + server->endpoint()),
                             {.credentials_file = file});
  const auto response = WaitingFor(connection->for_reads())({.key = "a"});
  ASSERT_EQ(response.status(), absl::OkStatus());
  EXPECT_EQ(response->body.ToString(), "contents");
  connection->for_writes().Send({.key = "unanswered"},
                                [](const absl::StatusOr<BucketResponse>&) {});
  EXPECT_THAT(authorization.get_future().get(),
              testing::StartsWith("AWS4-HMAC-SHA256 Credential=id/"));
}

}  // namespace
}  // namespace conclave::bucket
