#include "broker/group/share/share_records.h"

#include <gtest/gtest.h>

#include "broker/group/image.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::group {
namespace {

TEST(ShareRecordsTest, RecordsNeedTheirLevelAndInvalidOnesChangeNothing) {
  const PartitionId id{TopicId::FromRandom(1, 1), PartitionIndex(0)};
  const GroupRecord impossible = RecordOfShareProgress("g", id, {.end = {Offset(-1)}}, {});
  for (GroupRecord record :
       {RecordOfShareGroup("g", GroupEpoch(1), WallTime()), RecordOfShareMember("g", "a", {}),
        RecordOfShareAssignment("g", "a", GroupEpoch(1), {id}),
        RecordOfShareProgress("g", id, {}, {}),
        RecordOfSharePage("g", id, 0, 0, {{{Offset(1), Offset(2)}}})}) {
    EXPECT_EQ(ErrorCodeOf(AdmitRecord(record, kShareLevel - 1)), v1::UNSUPPORTED_VERSION);
    EXPECT_EQ(AdmitRecord(record, kShareLevel), absl::OkStatus());
    GroupImage image;
    EXPECT_EQ(ErrorCodeOf(image.Apply(record.key, *impossible.value)), v1::CORRUPT_MESSAGE);
    EXPECT_TRUE(image.groups().empty());
    image.Apply(record);
    EXPECT_EQ(image.groups().at("g").type(), GroupType::kShare);
    image.Apply(GroupRecord{record.key, std::nullopt});
    EXPECT_TRUE(image.groups().empty());
  }
}

}  // namespace
}  // namespace conclave::group
