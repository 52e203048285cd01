#include "broker/server/bucket/tier_verification.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/bucket/cut_history.h"
#include "broker/bucket/cut_objects.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/format/sealed_message.h"
#include "broker/bucket/manifest.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/bucket/root_search.h"
#include "broker/bucket/tier_reader.h"
#include "broker/server/bucket/cut_uploader.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/buffer/buffer.h"
#include "common/base/bytes/utf8.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kVerificationTime = Duration::Seconds(3);
constexpr int kMaxProblemsPerResponse = 100;

// Returns the pointer with the deleted records that a restore may bring back.
v1::TierPointer RestorablePointerOf(const MetadataImage& image, const PartitionId& id) {
  v1::TierPointer pointer = image.bucket().PointerOf(id);
  if (pointer.has_kept_start()) pointer.set_log_start(pointer.kept_start());
  return pointer;
}

// A read at `offset` has failed with `error`, because an object is missing. Returns true if the
// manifest in `current` still needs that object. The leader deletes objects that only older
// manifests need.
Future<bool> IsStillNeeded(const MetadataImage& current, const bucket::Manifest& manifest,
                           Offset offset, absl::Status error) {
  const v1::TierPointer pointer = RestorablePointerOf(current, manifest.partition());
  if (pointer.generation() == manifest.pointer().generation()) co_return true;
  // The error names the object.
  const bucket::TierReader reader({manifest.cache(), manifest.partition(), pointer});
  co_return (co_await reader.Read(offset, /*max_bytes=*/1)).status() == error;
}

// Checks the chunk at `offset`, and returns the offset after it. After a problem, it skips the
// object. Returns nullopt if an object is missing that the cluster does not need any more.
Future<absl::StatusOr<std::optional<Offset>>> VerifyChunk(const MetadataImage& current,
                                                          const MetadataBarrier& barrier,
                                                          const bucket::Manifest& manifest,
                                                          const std::string& name, Offset offset,
                                                          v1::VerifyBucketResponse& response,
                                                          std::set<PartitionId>& damaged) {
  if (offset.value() >= manifest.pointer().end() && (co_await manifest.Root()).ok())
    co_return offset;
  const bucket::TierReader reader(manifest);
  const auto read = co_await reader.Read(offset, SIZE_MAX);
  if (read.ok()) {
    response.set_bytes(response.bytes() + read->read.batches.size());
    co_return read->read.next_offset;
  }
  if (bucket::FailureOf(read.status()) == bucket::Failure::kNotFound) {
    // One loss is enough to mark the bucket as incomplete, so further ones do not wait.
    if (damaged.empty()) CO_RETURN_IF_ERROR(co_await barrier.Wait());
    if (!co_await IsStillNeeded(current, manifest, offset, read.status())) co_return std::nullopt;
  }
  if (SuggestsLoss(read.status())) damaged.insert(manifest.partition());
  const auto path = co_await manifest.PathTo(offset);
  const int64_t end =
      path.ok() && !path->empty() ? path->back().end_offset() : manifest.pointer().end();
  response.add_problems(ToValidUtf8(absl::StrCat(name, ", offsets ", offset.value(), " to ",
                                                 end - 1, ": ", read.status().message())));
  co_return Offset(end);
}

Future<absl::Status> CheckRestorable(const MetadataImage& image, bucket::BucketClient& client) {
  if (BucketOwnerOf(image) != 0)
    CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(client, OwnerIn(image)));
  CO_ASSIGN_OR_RETURN(const auto backup, co_await bucket::LoadMetadataBackup(client));
  if (!backup)
    co_return MakeError(v1::STORAGE_ERROR,
                        "the bucket has no backup of it; run 'conclave bucket flush'");
  if (BackupOf(image).ByteSizeLong() > bucket::kMaxSealedBytes)
    co_return MakeError(v1::STORAGE_ERROR,
                        "its backup is out of date, because it needs more than 16 MiB. Remove ACLs "
                        "or settings that you do not need");
  if (image.feature_level() < kCutLevel || BucketOwnerOf(image) == 0) co_return absl::OkStatus();
  std::set<std::string> known;
  for (const v1::TopicBackup& topic : backup->topics()) known.insert(topic.topic().topic_id());
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (!known.contains(id.ToBytes()) && HasRecordsInBucket(image, *topic))
      co_return MakeError(v1::STORAGE_ERROR, "its backup lacks the topic ", topic->name,
                          "; run 'conclave bucket flush'");
  }
  // The metadata of this broker may be older than the cuts.
  for (int attempt = 0; attempt < 4; ++attempt) {
    if (attempt > 0) co_await Delay(client.executor(), Duration::Milliseconds(500));
    CO_ASSIGN_OR_RETURN(const auto keys, co_await bucket::ListCuts(client, OwnerIn(image).number));
    for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
      const auto cut = co_await bucket::LoadCut(client, *key);
      if (bucket::FailureOf(cut.status()) == bucket::Failure::kNotFound) continue;
      if (!cut.ok() || bucket::FindLaggingPartition(*cut, UploadedTopicsOf(image)).empty())
        co_return cut.status();
    }
  }
  co_return MakeError(
      v1::STORAGE_ERROR,
      "the bucket has no consistent cut of the groups' offsets; run 'conclave bucket flush'");
}

Future<absl::Status> CheckObjectsExist(const bucket::Manifest manifest,
                                       bucket::BucketClient& client) {
  CO_RETURN_IF_ERROR((co_await manifest.Root()).status());
  CO_ASSIGN_OR_RETURN(
      const auto objects,
      co_await client.ListAll(bucket::FolderOf(manifest.partition(), bucket::ObjectKind::kRecords),
                              bucket::kMaxListedNames));
  std::map<std::string, uint64_t> sizes;
  for (const bucket::ObjectInfo& object : objects) sizes[object.key] = object.size;
  for (Offset offset(manifest.pointer().log_start());;) {
    CO_ASSIGN_OR_RETURN(const auto path, co_await manifest.PathTo(offset));
    if (path.empty()) co_return absl::OkStatus();
    // The index is the last part of an object.
    const v1::TierRange& index = path.back().contents();
    const std::string key = bucket::KeyOf(manifest.partition(), index.object());
    if (sizes[key] < index.position() + index.size())
      co_return MakeError(v1::POLICY_VIOLATION, "the object ", key, " is missing or too short");
    offset = Offset(path.back().end_offset());
  }
}

// The leader deletes the objects of an old manifest. So a missing object counts only if the
// partition still has the same manifest afterwards, or if three manifests in a row lack one.
Future<ObjectCheck> CheckCurrentObjectsExist(const MetadataImage& image, PartitionId id,
                                             BucketClientSet& session) {
  for (int attempt = 1;; ++attempt) {
    // The topic may have been purged meanwhile.
    const v1::TierPointer pointer = RestorablePointerOf(image, id);
    if (pointer.owner() == 0) co_return ObjectCheck();
    const absl::Status found =
        co_await CheckObjectsExist({session.read_cache(), id, pointer}, session.reads());
    if (found.ok() || attempt == 3) co_return ObjectCheck{found, std::nullopt};
    if (image.bucket().PointerOf(id).generation() == pointer.generation())
      co_return ObjectCheck{found, ToTierRecord(id, pointer)};
  }
}

constexpr char kDamageFolder[] = "damaged";

std::string KeyOfDamageNote(const PartitionId& id) {
  return absl::StrCat(kDamageFolder, "/", id.topic.ToString(), "-", id.index.value());
}

}  // namespace

Future<ObjectCheck> CheckAllObjectsExist(const MetadataImage& image, BucketClientSet& session) {
  constexpr size_t kParallelChecks = 32;
  std::vector<PartitionId> partitions;
  image.bucket().ForEachTier([&](const PartitionId& id, const auto&) { partitions.push_back(id); });
  std::deque<Future<ObjectCheck>> checks;
  for (auto next = partitions.begin();; checks.pop_front()) {
    while (next != partitions.end() && checks.size() < kParallelChecks)
      checks.push_back(CheckCurrentObjectsExist(image, *next++, session));
    if (checks.empty()) co_return ObjectCheck();
    const ObjectCheck check = co_await checks.front();
    if (!check.status.ok()) co_return check;
  }
}

Future<absl::StatusOr<v1::VerifyBucketResponse>> VerifyTiers(const MetadataImage& current,
                                                             const MetadataBarrier& barrier,
                                                             BucketClientSet& session,
                                                             v1::VerifyBucketRequest request,
                                                             std::set<PartitionId>& damaged) {
  const MetadataImage image = current;
  const Clock& clock = session.reads().executor().clock();
  const MonotonicTime deadline = clock.Now() + kVerificationTime;
  const PartitionId first{TopicId::FromBytes(request.position().topic_id()).value_or(TopicId()),
                          PartitionIndex(request.position().partition())};
  std::vector<PartitionId> partitions;
  image.bucket().ForEachTier([&](const PartitionId& id, const v1::TierPointer&) {
    if (id >= first) partitions.push_back(id);
  });
  v1::VerifyBucketResponse response;
  if (!request.has_position()) {
    const absl::Status restorable = co_await CheckRestorable(current, session.reads());
    if (!restorable.ok())
      response.add_problems(ToValidUtf8(absl::StrCat("the metadata: ", restorable.message())));
  }
  for (const PartitionId& id : partitions) {
    const bucket::Manifest manifest(session.read_cache(), id, RestorablePointerOf(image, id));
    const std::string name =
        absl::StrCat(image.FindTopicIncludingDeleted(id.topic)->name, "-", id.index.value());
    Offset offset(
        std::max(manifest.pointer().log_start(), id == first ? request.position().offset() : 0));
    // A restore needs the root of an empty partition, too, for its offsets.
    do {
      std::optional<Offset> next;
      if (clock.Now() < deadline && response.problems_size() < kMaxProblemsPerResponse) {
        CO_ASSIGN_OR_RETURN(next, co_await VerifyChunk(current, barrier, manifest, name, offset,
                                                       response, damaged));
      }
      // The next request continues here, with the metadata that is current then.
      if (!next) {
        response.mutable_next()->set_topic_id(id.topic.ToBytes());
        response.mutable_next()->set_partition(id.index.value());
        response.mutable_next()->set_offset(offset.value());
        co_return response;
      }
      offset = *next;
    } while (offset.value() < manifest.pointer().end());
  }
  co_return response;
}

Future<absl::Status> StoreDamageNote(bucket::BucketClient& client, PartitionId id) {
  return client.Put(KeyOfDamageNote(id), Buffer("A broker has found damage in this partition.\n"));
}

Future<absl::Status> CheckDamageIsRepaired(const MetadataImage& image, BucketClientSet& session) {
  CO_ASSIGN_OR_RETURN(const auto notes,
                      co_await session.reads().ListAll(kDamageFolder, bucket::kMaxListedNames));
  std::map<std::string, PartitionId> partitions;
  image.bucket().ForEachTier(
      [&](const PartitionId& id, const auto&) { partitions[KeyOfDamageNote(id)] = id; });
  for (const bucket::ObjectInfo& note : notes) {
    // A purged topic has an empty pointer.
    const PartitionId id = partitions[note.key];
    const Offset end(image.bucket().PointerOf(id).end());
    for (Offset offset;;) {
      const bucket::Manifest manifest(session.read_cache(), id, image.bucket().PointerOf(id));
      offset = std::max(offset, Offset(manifest.pointer().log_start()));
      if (offset >= end) break;
      const bucket::TierReader reader(manifest);
      CO_ASSIGN_OR_RETURN(const auto chunk, co_await reader.Read(offset, SIZE_MAX));
      offset = chunk.read.next_offset;
    }
    CO_RETURN_IF_ERROR(co_await session.deletions().Delete(note.key));
  }
  co_return absl::OkStatus();
}

}  // namespace conclave::broker
