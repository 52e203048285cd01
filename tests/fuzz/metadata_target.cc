#include <glog/logging.h>

#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"
#include "common/data/snapshot/snapshot_file.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

v1::MetadataBatch SampleMetadata() {
  using namespace metadata_testing;
  const TopicId topic = *TopicId::FromBytes(kSampleId);
  BatchOf batch;
  batch.Cluster(*ClusterId::FromBytes(kSampleId));
  v1::FeatureLevelRecord& level = *batch.Add().mutable_feature_level();
  level.set_feature_level(ThisRelease().highest_level);
  level.set_required_level(level.feature_level());
  batch.Register(1)
      .Register(2)
      .Fenced(1, 1, false)
      .Topic(topic, "name")
      .Whole(topic, 0, PartitionOn({1, 2}));
  batch.Whole(topic, 1, PartitionOn({1}))
      .TopicConfig(topic, "retention.ms", "1000")
      .ProducerIds(1000);
  *batch.Add().mutable_acl()->mutable_acl() =
      AclFor("alice", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "name");
  return batch.batch();
}

absl::Status ReplayEntry(Mutator& mutator, v1::MetadataBatch batch, MetadataImage& image) {
  for (size_t edits = mutator.Below(3); edits > 0; --edits)
    mutator.Edit(mutator.Pick(*batch.mutable_records()));
  // A controller makes this check before it applies a batch.
  RETURN_IF_ERROR(CheckLevel(batch, image.feature_level()));
  const MetadataContents before = image.contents();
  MetadataDelta delta;
  const absl::Status status =
      image.Apply({LogIndex(image.position().index.value() + 1), Term(1)}, batch, &delta);
  CHECK(status.ok() || image.contents() == before)
      << "a refused batch has changed the image: " << status;
  return status;
}

absl::StatusOr<MetadataImage> ReloadSnapshot(Mutator& mutator, const MetadataImage& image) {
  v1::MetadataSnapshot snapshot = image.contents().ToSnapshot();
  const auto intact = MetadataImage::FromSnapshot(snapshot.SerializeAsString());
  CHECK(intact.ok()) << "a node cannot read its own snapshot: " << intact.status();
  for (size_t edits = mutator.Below(4); edits > 0; --edits) mutator.Edit(*snapshot.mutable_image());
  const auto data = std::make_shared<std::string>(snapshot.SerializeAsString());
  std::string bytes = EncodeSnapshotFile({image.position().index, Term(1), "", data});
  if (mutator.Rarely()) mutator.Edit(bytes);
  ASSIGN_OR_RETURN(const SnapshotFile file, DecodeSnapshotFile(bytes));
  CHECK(*file.data == *data) << "the damage of a snapshot was not detected";
  return MetadataImage::FromSnapshot(*file.data);
}

}  // namespace

bool FuzzMetadata(Mutator& mutator) {
  static const v1::MetadataBatch sample = SampleMetadata();
  MetadataImage image;
  if (!ReplayEntry(mutator, sample, image).ok()) return false;
  absl::Status status;
  for (size_t batches = mutator.Below(6); batches > 0; --batches) {
    v1::MetadataBatch batch;
    if (mutator.Below(4) == 3) {
      *batch.add_records() = mutator.Pick(sample.records());
    } else {
      mutator.Fill(*batch.add_records());
    }
    status.Update(ReplayEntry(mutator, batch, image));
  }
  const auto loaded = ReloadSnapshot(mutator, image);
  return loaded.ok() && ReloadSnapshot(mutator, *loaded).ok() && status.ok();
}

}  // namespace conclave::fuzz
