#include "broker/bucket/testing/tier_world.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/bucket/tier_reader.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"

namespace conclave::bucket {
namespace {

Future<absl::Status> CommitAtOnce(TierWorld& world, TierCommit commit) {
  co_return world.Commit(commit);
}

}  // namespace

TierWorld::TierWorld(uint64_t seed) : BucketWorld(seed) {
  CHECK_EQ(Wait(bucket::ClaimBucket(client, owner)), absl::OkStatus());
}

TierWriter TierWorld::NewWriter(std::function<Future<absl::Status>(TierCommit)> commit) {
  if (!commit) commit = [this](const TierCommit& request) { return CommitAtOnce(*this, request); };
  return TierWriter(
      {.partition = partition, .authority = authority, .chunk_bytes = 400, .page_extents = 3},
      {client, cache, std::move(commit), Random(random.Next())}, pointer);
}

TierWriter TierWorld::NewPreparedWriter() {
  TierWriter writer = NewWriter();
  CHECK_EQ(Wait(writer.Prepare()), absl::OkStatus());
  return writer;
}

absl::Status TierWorld::Commit(const TierCommit& commit) {
  RETURN_IF_ERROR(CheckTierCommit(commit, authority, pointer));
  pointer = commit.pointer;
  return absl::OkStatus();
}

void TierWorld::Fill(int objects) {
  ++authority.leader_epoch;
  TierWriter writer = NewPreparedWriter();
  for (int i = 0; i < objects; ++i) {
    scheduler.RunFor(Duration::Seconds(60));
    if (source.end().value() < pointer.end() + 40) source.Grow(12, clock.WallNow());
    CHECK_EQ(Wait(writer.Append(source.UploadFrom(Offset(pointer.end()), 9))), absl::OkStatus());
  }
}

void TierWorld::Expire(const Retention& retention) {
  ++authority.leader_epoch;
  TierWriter writer = NewPreparedWriter();
  CHECK_EQ(Wait(writer.Expire(retention)), absl::OkStatus());
}

absl::Status TierWorld::Compare(const v1::TierPointer& compared) {
  // The copy has no faults, and the simulation of the original stands still meanwhile.
  BucketWorld copy;
  copy.store.objects() = store.objects();
  ObjectPartCache empty(copy.client, size_t{1} << 20);
  const TierReader reader(Manifest(empty, partition, compared));
  for (Offset from(compared.log_start()); from.value() < compared.end();) {
    ASSIGN_OR_RETURN(const TierRead found, copy.Wait(reader.Read(from, 1'000)));
    const Offset to = found.read.next_offset;
    if (to <= from || found.read.batches.ToString() != source.Bytes(from, to, false) ||
        found.aborted.Hide(found.read.batches).ToString() != source.Bytes(from, to, true)) {
      return absl::DataLossError(
          absl::StrCat("the tier differs from the log at offset ", from.value()));
    }
    from = to;
  }
  return absl::OkStatus();
}

std::vector<std::string> TierWorld::Keys(ObjectKind kind) {
  std::vector<std::string> keys;
  for (const auto& [key, bytes] : store.objects()) {
    if (key.starts_with(FolderOf(partition, kind))) keys.push_back(key);
  }
  return keys;
}

}  // namespace conclave::bucket
