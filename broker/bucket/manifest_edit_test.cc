#include "broker/bucket/manifest_edit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/bucket/format/extents.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::bucket {
namespace {

RecordsObject ObjectWith(int64_t first, int64_t end, int32_t epoch = 1) {
  RecordsObject object;
  object.extent.set_first_offset(first);
  object.extent.set_end_offset(end);
  object.extent.set_record_bytes(10);
  object.extent.set_newest_unix_ms(end);
  object.epochs.emplace_back().set_epoch(epoch);
  object.epochs[0].set_start(first);
  return object;
}

TEST(ManifestEditTest, RefusesGapsOverlapsAndEarlierEpochs) {
  ManifestEdit edit({}, 3);
  EXPECT_FALSE(edit.Append(ObjectWith(1, 10)).ok());
  EXPECT_EQ(edit.Append(ObjectWith(0, 10)), absl::OkStatus());
  EXPECT_FALSE(edit.Append(ObjectWith(11, 20)).ok());
  EXPECT_FALSE(edit.Append(ObjectWith(9, 20)).ok());
  EXPECT_FALSE(edit.Append(ObjectWith(10, 20, 0)).ok());
  EXPECT_EQ(edit.root().end(), 10);
}

TEST(ManifestEditTest, TheRootStaysSmallWithManyObjects) {
  ManifestEdit edit({}, 8);
  for (int64_t i = 0; i < 5'000; ++i) {
    ASSERT_EQ(edit.Append(ObjectWith(i, i + 1)), absl::OkStatus());
    while (edit.FullPage()) edit.Fold({});
    ASSERT_LE(edit.root().extents_size(), 1 + 7 * 4);
  }
  EXPECT_EQ(Summarize(edit.root().extents()).record_bytes(), 50'000u);
  EXPECT_EQ(edit.root().epochs_size(), 1);
}

TEST(ManifestEditTest, ExpiresByAgeSizeAndOffsetAndKeepsTheLastEpoch) {
  ManifestEdit edit({}, 100);
  for (int32_t i = 0; i < 10; ++i)
    ASSERT_TRUE(edit.Append(ObjectWith(10 * i, 10 * i + 10, i)).ok());
  edit.Expire({.older_than = WallTime::FromUnixMillis(30)});
  EXPECT_EQ(edit.root().log_start(), 20);
  EXPECT_EQ(edit.root().epochs(0).epoch(), 1);
  edit.Expire({.kept_bytes = 51});
  EXPECT_EQ(edit.root().log_start(), 40);
  edit.Expire({.log_start = Offset(55)});
  edit.Expire({.log_start = Offset(5)});
  EXPECT_EQ(edit.root().log_start(), 55);
  EXPECT_EQ(edit.root().extents(0).first_offset(), 50);
  edit.Expire({.kept_bytes = 0});
  EXPECT_EQ(edit.root().log_start(), 100);
  ASSERT_EQ(edit.root().epochs_size(), 1);
  EXPECT_EQ(edit.root().epochs(0).epoch(), 9);
}

TEST(ManifestEditTest, ForgetsTheStateAtItsEndOnlyIfTheLogStartMovesBeyondIt) {
  ManifestEdit edit({}, 3);
  RecordsObject object = ObjectWith(0, 10);
  object.cut_transactions[ProducerId(7)].set_producer_id(7);
  ASSERT_EQ(edit.Append(object), absl::OkStatus());
  v1::RememberedProducers producers;
  producers.add_producers()->set_id(7);
  edit.SetProducers(producers, 1);
  for (const auto& [start, count] : {std::pair(10, 1), std::pair(11, 0)}) {
    edit.Expire({.log_start = Offset(start)});
    EXPECT_EQ(edit.root().end(), start);
    EXPECT_EQ(edit.root().epochs_size(), count);
    EXPECT_EQ(edit.root().producers().producers_size(), count);
    EXPECT_EQ(edit.root().cut_transactions_size(), count);
  }
}

TEST(ManifestEditTest, KeepsTheProducersThatHaveWrittenLast) {
  v1::RememberedProducers producers;
  for (const int64_t offset : {5, 1, 9})
    producers.add_producers()->add_batches()->set_last_offset(offset);
  producers.mutable_producers(1)->mutable_marker()->set_offset(7);
  ManifestEdit edit({}, 3);
  edit.SetProducers(producers, 2);
  ASSERT_EQ(edit.root().producers().producers_size(), 2);
  EXPECT_EQ(edit.root().producers().producers(1).marker().offset(), 7);
}

}  // namespace
}  // namespace conclave::bucket
