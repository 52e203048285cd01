#include "broker/server/bucket/tier_verification.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/bucket/manifest.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/bucket/tier_reader.h"
#include "common/base/bytes/utf8.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kVerificationTime = Duration::Seconds(3);
constexpr int kMaxProblemsPerResponse = 100;

// Checks the chunk at `offset`, and returns the offset after it. After a problem, it skips the
// object.
Future<Offset> VerifyChunk(const bucket::Manifest& manifest, const std::string& name, Offset offset,
                           v1::VerifyBucketResponse& response) {
  const bucket::TierReader reader(manifest);
  const auto read = co_await reader.Read(offset, SIZE_MAX);
  if (read.ok()) {
    response.set_bytes(response.bytes() + read->read.batches.size());
    co_return read->read.next_offset;
  }
  const auto path = co_await manifest.PathTo(offset);
  const int64_t end =
      path.ok() && !path->empty() ? path->back().end_offset() : manifest.pointer().end();
  response.add_problems(ToValidUtf8(absl::StrCat(name, ", offsets ", offset.value(), " to ",
                                                 end - 1, ": ", read.status().message())));
  co_return Offset(end);
}

}  // namespace

Future<absl::StatusOr<v1::VerifyBucketResponse>> VerifyTiers(
    MetadataImage image, absl::StatusOr<BucketClientSet*> session,
    v1::VerifyBucketRequest request) {
  CO_RETURN_IF_ERROR(session.status());
  const Clock& clock = (*session)->reads().executor().clock();
  const MonotonicTime deadline = clock.Now() + kVerificationTime;
  const PartitionId first{TopicId::FromBytes(request.position().topic_id()).value_or(TopicId()),
                          PartitionIndex(request.position().partition())};
  std::vector<PartitionId> partitions;
  image.bucket().ForEachTier([&](const PartitionId& id, const v1::TierPointer&) {
    if (id >= first) partitions.push_back(id);
  });
  v1::VerifyBucketResponse response;
  if (!request.has_position()) {
    const auto backup = co_await bucket::LoadMetadataBackup((*session)->reads());
    if (!backup.ok())
      response.add_problems(ToValidUtf8(absl::StrCat("the metadata: ", backup.status().message())));
  }
  for (const PartitionId& id : partitions) {
    const bucket::Manifest manifest((*session)->read_cache(), id, image.bucket().PointerOf(id));
    const std::string name =
        absl::StrCat(image.FindTopicIncludingDeleted(id.topic)->name, "-", id.index.value());
    Offset offset(
        std::max(manifest.pointer().log_start(), id == first ? request.position().offset() : 0));
    while (offset.value() < manifest.pointer().end()) {
      if (clock.Now() >= deadline || response.problems_size() >= kMaxProblemsPerResponse) {
        response.mutable_next()->set_topic_id(id.topic.ToBytes());
        response.mutable_next()->set_partition(id.index.value());
        response.mutable_next()->set_offset(offset.value());
        co_return response;
      }
      offset = co_await VerifyChunk(manifest, name, offset, response);
    }
  }
  co_return response;
}

}  // namespace conclave::broker
