#include "common/data/metadata/contents.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/testing.h"

namespace conclave {
namespace {

using metadata_testing::BatchOf;
using metadata_testing::TopicNumber;

TEST(MetadataContentsTest, AnUpdateCopiesOnlyTheTopicsThatItChanges) {
  MetadataImage image;
  ASSERT_TRUE(image
                  .Apply({LogIndex(1), Term(1)}, BatchOf()
                                                     .Topic(TopicNumber(1), "a")
                                                     .Topic(TopicNumber(2), "b")
                                                     .Topic(TopicNumber(3), "c")
                                                     .batch())
                  .ok());
  const MetadataContents shared = image.contents();
  const std::string before = shared.ToSnapshot().SerializeAsString();
  EXPECT_EQ(&*shared.topics, &image.topics_including_deleted());

  ASSERT_TRUE(
      image
          .Apply(
              {LogIndex(2), Term(1)},
              BatchOf().TopicConfig(TopicNumber(1), "k", "v").RemoveTopic(TopicNumber(3)).batch())
          .ok());
  const Topic* changed = image.FindTopicIncludingDeleted(TopicNumber(1));
  EXPECT_NE(&*shared.topics->at(TopicNumber(1)), changed);
  EXPECT_EQ(&*shared.topics->at(TopicNumber(2)), image.FindTopicIncludingDeleted(TopicNumber(2)));
  EXPECT_EQ(shared.ToSnapshot().SerializeAsString(), before);

  ASSERT_TRUE(
      image.Apply({LogIndex(3), Term(1)}, BatchOf().TopicConfig(TopicNumber(1), "k", "w").batch())
          .ok());
  EXPECT_EQ(image.FindTopicIncludingDeleted(TopicNumber(1)), changed)
      << "a topic that is not shared is not copied";
}

TEST(MetadataContentsTest, ASnapshotKeepsTheHistory) {
  MetadataContents contents;
  contents.cluster_id = ClusterId::FromRandom(1, 1);
  contents.history = {QuorumId::FromRandom(2, 2), {LogIndex(90), Term(4)}, 1234, 1200};
  contents.earlier_terms =
      contents.recovered_from = {{QuorumId::FromRandom(3, 3), {LogIndex(9), Term(3)}, 123}};
  EXPECT_TRUE(MetadataImage::FromSnapshot(contents.ToSnapshot().SerializeAsString())->contents() ==
              contents);
  EXPECT_EQ(ErrorCodeOf(MetadataImage::FromSnapshot("\xff").status()), v1::CORRUPT_MESSAGE);
}

TEST(MetadataContentsTest, ASnapshotWithAFieldAboveItsLevelIsRefused) {
  v1::MetadataSnapshot snapshot = MetadataContents().ToSnapshot();
  snapshot.mutable_image()->mutable_balance()->set_is_paused(true);
  EXPECT_EQ(ErrorCodeOf(MetadataImage::FromSnapshot(snapshot.SerializeAsString()).status()),
            v1::UNSUPPORTED_VERSION);
}

// Makes one change, and returns the state after it.
HistoryMark Change(MetadataContents& contents, uint64_t term, int64_t time) {
  const HistoryMark before = contents.history;
  contents.history.quorum = QuorumId::FromRandom(1, 1);
  contents.history.position = {before.position.index + 1, Term(term)};
  contents.RecordChange(before, time);
  return contents.history;
}

TEST(MetadataContentsTest, ARestoredCopyNeverCatchesUpWithWhatItHasLost) {
  MetadataContents original;
  const HistoryMark common = Change(original, 2, 10);
  MetadataContents copy = original;
  const HistoryMark same_term = Change(original, 2, 11);
  const HistoryMark next_term = Change(original, 3, 12);
  EXPECT_TRUE(original.Continues(same_term));
  for (uint64_t i = 0; i < 20; ++i) {
    EXPECT_TRUE(copy.Continues(common));
    EXPECT_FALSE(copy.Continues(same_term));
    EXPECT_FALSE(copy.Continues(next_term));
    Change(copy, 3 + i / 5, 50);
  }
}

TEST(MetadataContentsTest, AVeryOldStateIsStillAPartOfTheHistory) {
  MetadataContents contents;
  HistoryMark first = Change(contents, 2, 10);
  for (uint64_t term = 3; term < 1100; ++term) Change(contents, term, 11);
  EXPECT_EQ(contents.earlier_terms.size(), MetadataContents::kMaxEarlierTerms);
  EXPECT_TRUE(contents.Continues(first));
  first.quorum = QuorumId::FromRandom(2, 2);
  EXPECT_FALSE(contents.Continues(first));
}

}  // namespace
}  // namespace conclave
