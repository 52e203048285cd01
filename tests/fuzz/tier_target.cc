#include <glog/logging.h>

#include "broker/bucket/format/sealed_message.h"
#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/bucket/root_search.h"
#include "broker/bucket/testing/tier_world.h"
#include "broker/bucket/tier_reader.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/status_macros.h"
#include "tests/fuzz/files.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

using bucket::TierWorld;

// The manifest of this tier has pages, and the bucket has no garbage.
struct SampleTier : TierWorld {
  SampleTier() {
    Fill(5);
    CHECK(!Keys(bucket::ObjectKind::kPage).empty());
    CHECK(Wait(bucket::GarbageSweep(client, owner)
                   .SweepPartition(manifest(), bucket::GarbageSweep::Scope::kAll))
              .ok());
    CHECK(Wait(bucket::StoreMetadataBackup(client, owner, LogIndex(1), {}, random)).ok());
  }
};

void ForgeChunk(Mutator& mutator, v1::TierChunk& chunk, std::string& object) {
  std::string batches = object.substr(chunk.position(), chunk.size());
  mutator.EditBatches(batches);
  batches.resize(chunk.size());
  chunk.set_crc32c(Crc32c(batches));
  object.replace(chunk.position(), chunk.size(), batches);
}

// Changes the message in `range` and one path below it, and corrects all sizes and checksums.
template <class Part>
void ForgePart(Mutator& mutator, TierWorld& world, v1::TierRange& range) {
  const std::string key = bucket::KeyOf(world.partition, range.object());
  std::string& object = world.store.objects().at(key);
  Part part;
  CHECK(bucket::Unseal(Buffer(object.substr(range.position())), key, part).ok());
  if constexpr (std::is_same_v<Part, v1::TierIndex>) {
    if (mutator.Maybe()) ForgeChunk(mutator, mutator.Pick(*part.mutable_chunks()), object);
  } else {
    v1::TierExtent& child = mutator.Pick(*part.mutable_extents());
    (child.height() == 0 ? ForgePart<v1::TierIndex>
                         : ForgePart<v1::TierPage>)(mutator, world, *child.mutable_contents());
  }
  for (int edits = 0; edits < 4 && mutator.Maybe(); ++edits) mutator.Edit(part);
  object = object.substr(0, range.position()) +
           bucket::Seal(part, key, ThisRelease().highest_level).value();
  range.set_size(object.size() - range.position());
}

// Adds an object whose name resembles that of another one.
void ForgeName(Mutator& mutator, Files& objects) {
  std::pair<std::string, std::string> object = mutator.Pick(objects);
  mutator.Maybe() ? mutator.Edit(object.first) : mutator.EditDecimal(object.first);
  if (bucket::IsValidKey(object.first)) objects.insert(object);
}

// Reads the whole tier. If `expected` is not null, the tier must have its records.
absl::Status ReadTier(TierWorld& world, const bucket::SourceLog* expected) {
  const bucket::TierReader reader(world.manifest());
  for (Offset from(world.pointer.log_start()); from.value() < world.pointer.end();) {
    ASSIGN_OR_RETURN(const auto found, world.Wait(reader.Read(from, 1'000)));
    const Offset to = found.read.next_offset;
    CHECK_GT(to, from) << "a consumer would wait here for ever";
    const Buffer committed = found.aborted.Hide(found.read.batches);
    CHECK(expected == nullptr || committed.ToString() == expected->Bytes(from, to, true))
        << "the tier returns other records at offset " << from;
    from = to;
  }
  return absl::OkStatus();
}

absl::Status ChangeTier(Mutator& mutator, TierWorld& world, const SampleTier& sample) {
  bucket::TierWriter writer = world.NewWriter();
  RETURN_IF_ERROR(world.Wait(writer.Prepare()));
  if (!mutator.Maybe())
    RETURN_IF_ERROR(
        world.Wait(writer.Append(sample.source.UploadFrom(Offset(sample.pointer.end()), 2))));
  bucket::Retention retention = {.log_start = Offset(static_cast<int64_t>(mutator.Below(256)))};
  if (mutator.Maybe()) retention.kept_bytes = mutator.Below(10'000);
  RETURN_IF_ERROR(world.Wait(writer.Expire(retention)));
  return world.Wait(bucket::GarbageSweep(world.client, world.owner)
                        .SweepPartition(world.manifest(), bucket::GarbageSweep::Scope::kAll));
}

// Finds the tier without the metadata, as a restore does.
absl::Status FindTier(TierWorld& world) {
  RETURN_IF_ERROR(world.Wait(bucket::FindOwner(world.client)).status());
  RETURN_IF_ERROR(world.Wait(bucket::LoadMetadataBackup(world.client)).status());
  ASSIGN_OR_RETURN(const auto found,
                   world.Wait(bucket::FindNewestRoot(world.client, world.partition)));
  if (found) world.pointer = found->pointer;
  return absl::OkStatus();
}

}  // namespace

bool FuzzTier(Mutator& mutator) {
  static SampleTier sample;
  TierWorld world;
  Files& objects = world.store.objects() = sample.store.objects();
  world.pointer = sample.pointer;
  world.authority = sample.authority;
  ++world.authority.leader_epoch;
  const size_t kind = mutator.Below(8);
  const bool is_forged = kind > 2;
  if (kind == 1) CorruptFile(mutator, objects);
  if (kind == 2) ForgeName(mutator, objects);
  if (is_forged) ForgePart<v1::TierRoot>(mutator, world, *world.pointer.mutable_root());
  absl::Status status = mutator.Maybe() ? absl::OkStatus() : FindTier(world);
  status.Update(ReadTier(world, is_forged ? nullptr : &sample.source));
  const bucket::TierReader reader(world.manifest());
  status.Update(world.Wait(reader.FindMaxTimestamp()).status());
  status.Update(
      world.Wait(reader.FindTimestamp(mutator.Number(sample.clock.WallNow().unix_millis())))
          .status());
  status.Update(ChangeTier(mutator, world, sample));
  return status.ok();
}

}  // namespace conclave::fuzz
