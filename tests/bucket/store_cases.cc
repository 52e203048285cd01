#include <glog/logging.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/root_search.h"
#include "broker/bucket/tier_reader.h"
#include "broker/bucket/tier_writer.h"
#include "common/base/buffer/buffer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/future.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/fs/posix_file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/connection/bucket_connection.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/probe.h"
#include "common/network/bucket/testing/bucket_contract.h"

namespace conclave::bucket {
namespace {

using bucket::Failure;
using testing::HasSubstr;

// tests/bucket/run sets the variables. Its store has the bucket `records`, and the users `writer`
// and `reader` with the same secret.
std::string Setting(const char* name) {
  const char* const value = std::getenv(name);
  CHECK(value != nullptr) << "start this program with tests/bucket/run";
  return value;
}

class StoreTest : public testing::Test {
 protected:
  ~StoreTest() override { executor_.Stop(); }

  void Connect(const std::string& user = "writer",
               const std::string& secret = Setting("STORE_SECRET"),
               const std::string& name = "records",
               const std::string& ca_file = Setting("STORE_CA_FILE")) {
    const std::string test = testing::UnitTest::GetInstance()->current_test_info()->name();
    const std::string file = testing::TempDir() + test;
    PosixFileSystem fs;
    ASSERT_TRUE(WriteFileAtomically(
                    fs, file, "aws_access_key_id=" + user + "\naws_secret_access_key=" + secret)
                    .ok());
    const auto url = bucket::BucketUrl::Parse("s3://" + name + "/a/" + test +
                                              "?endpoint=" + Setting("STORE_ENDPOINT"));
    connection_ = bucket::BucketConnection::Open(*url, {file, ca_file});
    client_.emplace(connection_->for_writes(), executor_, Random(1),
                    bucket::BucketClient::Options());
  }

  // Calls `start` on the executor, and returns the value of its future.
  template <class Start>
  auto Wait(Start start) {
    using Started = decltype(start());
    std::optional<Started> future;
    std::promise<decltype(future->Take())> promise;
    auto value = promise.get_future();
    executor_.Post([&] {
      future.emplace(start());
      auto finish = [&future, promise = std::move(promise)]() mutable {
        auto result = future->Take();
        future.reset();
        promise.set_value(std::move(result));
      };
      future->is_ready() ? finish() : future->OnReady(std::move(finish));
    });
    return value.get();
  }

  void ExpectRefusedProbe(Failure failure, const std::string& advice) {
    const absl::Status status = Wait([&] { return bucket::WriteProbe(*client_, "1"); });
    EXPECT_EQ(bucket::FailureOf(status), failure);
    EXPECT_THAT(std::string(status.message()), HasSubstr(advice));
  }

  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.name = "test"}};
  std::unique_ptr<bucket::BucketConnection> connection_;
  std::optional<bucket::BucketClient> client_;
};

TEST_F(StoreTest, KeepsTheContract) {
  Connect();
  // The contract has no retries, so the credentials must have been read.
  ASSERT_EQ(Wait([&] { return bucket::FindOwner(*client_); }).status(), absl::OkStatus());
  // A page of a list has 1,000 objects.
  bucket::ExpectBucketContract(bucket::WaitingFor(connection_->for_writes()), 1'010);
}

TEST_F(StoreTest, PassesTheProbe) {
  Connect();
  EXPECT_EQ(Wait([&] { return bucket::WriteProbe(*client_, "1"); }), absl::OkStatus());
  EXPECT_EQ(Wait([&] { return bucket::ReadProbe(*client_, "1"); }), absl::OkStatus());
  EXPECT_EQ(Wait([&] { return bucket::RemoveProbe(*client_, "1"); }), absl::OkStatus());
}

Future<int> CountWinners(bucket::BucketClient& client, int32_t number) {
  std::vector<Future<absl::Status>> claims;
  for (uint64_t cluster = 1; cluster <= 8; ++cluster) {
    claims.push_back(
        bucket::ClaimBucket(client, {bucket::OwnerNumber(number), ClusterId::FromRandom(0, cluster),
                                     QuorumId::FromRandom(0, 1)}));
  }
  int winners = 0;
  for (Future<absl::Status>& claim : claims) winners += (co_await claim).ok() ? 1 : 0;
  co_return winners;
}

TEST_F(StoreTest, LetsOneOfEightClustersClaimTheBucket) {
  Connect();
  // SeaweedFS needs up to 20 s for each round, because its lock for a key retries slowly.
  for (int32_t number = 1; number <= 3; ++number)
    EXPECT_EQ(Wait([&] { return CountWinners(*client_, number); }), 1);
}

TEST_F(StoreTest, ExplainsAWrongSecret) {
  Connect("writer", "wrong");
  ExpectRefusedProbe(Failure::kDenied, "Check the access key id and the secret access key");
}

TEST_F(StoreTest, ExplainsAMissingBucket) {
  Connect("writer", Setting("STORE_SECRET"), "missing");
  const absl::Status status = Wait([&] { return bucket::FindOwner(*client_); }).status();
  EXPECT_THAT(std::string(status.message()), HasSubstr("Create the bucket"));
}

TEST_F(StoreTest, ExplainsAnUnknownAuthority) {
  Connect("writer", Setting("STORE_SECRET"), "records", "");
  ExpectRefusedProbe(Failure::kRefused, "configure the CA certificate");
}

TEST_F(StoreTest, NamesAMissingPermission) {
  Connect("reader");
  ExpectRefusedProbe(Failure::kDenied, "The credentials need s3:PutObject");
}

Future<absl::Status> AcceptCommit(TierCommit) { co_return absl::OkStatus(); }

// Returns 64 MiB of records from `offset` on, in 128 batches with one record each.
Buffer LargeUpload(Offset offset) {
  Random random(static_cast<uint64_t>(offset.value()));
  Buffer batches;
  for (int i = 0; i < 128; ++i) {
    std::string value(512 << 10, 0);
    for (size_t at = 0; at < value.size(); at += 64) value[at] = static_cast<char>(random.Next());
    RecordView record;
    record.value = value;
    BatchBuilder builder;
    builder.Add(record);
    batches.Append(PatchBatch(*builder.Finish(), offset + i, LeaderEpoch()));
  }
  return batches;
}

TEST_F(StoreTest, StoresFindsReadsAndSweepsATier) {
  Connect();
  const bucket::Owner owner = {bucket::OwnerNumber(1), ClusterId::FromRandom(0, 1),
                               QuorumId::FromRandom(0, 1)};
  ASSERT_EQ(Wait([&] { return bucket::ClaimBucket(*client_, owner); }), absl::OkStatus());
  const PartitionId partition = {TopicId::FromRandom(1, 1), PartitionIndex()};
  ObjectPartCache cache(*client_, size_t{64} << 20);
  TierWriter writer(
      {.partition = partition, .authority = {1, LeaderEpoch(), BrokerEpoch()}, .page_extents = 2},
      {*client_, cache, &AcceptCommit, Random(1)}, {});
  ASSERT_EQ(Wait([&] { return writer.Prepare(); }), absl::OkStatus());
  for (Offset offset; offset.value() < 3 * 128; offset += 128) {
    ASSERT_EQ(Wait([&] { return writer.Append({LargeUpload(offset), {}, {}}); }), absl::OkStatus());
  }
  ASSERT_EQ(Wait([&] { return writer.Expire({.log_start = Offset(256)}); }), absl::OkStatus());
  GarbageSweep sweep(*client_, owner);
  EXPECT_EQ(Wait([&] {
              return sweep.SweepPartition({cache, partition, writer.pointer()},
                                          GarbageSweep::Scope::kAll);
            }),
            absl::OkStatus());
  // Two objects with records, one page and three roots are garbage.
  EXPECT_EQ(sweep.deleted_objects(), 6u);

  const auto found = Wait([&] { return FindNewestRoot(*client_, partition); });
  const TierReader reader({cache, partition, found.value().value().pointer});
  Buffer batches;
  for (Offset from(256); from.value() < 3 * 128;) {
    const TierRead part = Wait([&] { return reader.Read(from, 1 << 20); }).value();
    batches.Append(part.read.batches);
    from = part.read.next_offset;
  }
  executor_.Stop();
  EXPECT_TRUE(batches.ToString() == LargeUpload(Offset(256)).ToString());
}

}  // namespace
}  // namespace conclave::bucket
