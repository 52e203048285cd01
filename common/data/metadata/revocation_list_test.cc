#include "common/data/metadata/revocation_list.h"

#include <gmock/gmock.h>

#include "common/data/metadata/image.h"

namespace conclave {
namespace {

TEST(RevocationListTest, IsPartOfTheImageAndItsSnapshots) {
  v1::MetadataBatch batch;
  v1::RevocationRecord& record = *batch.add_records()->mutable_revocation();
  MetadataImage image;
  EXPECT_FALSE(image.Apply({LogIndex(1), Term(1)}, batch).ok());
  const std::string id(48, 'a');
  record.mutable_certificate()->set_id(id);
  ASSERT_TRUE(image.Apply({LogIndex(1), Term(1)}, batch).ok());
  EXPECT_TRUE(MetadataImage::FromProto(image.ToProto(), image.position())
                  .value()
                  .security()
                  .revocations->Contains(id));
  record.set_removed(true);
  ASSERT_TRUE(image.Apply({LogIndex(2), Term(1)}, batch).ok());
  EXPECT_FALSE(image.security().revocations->Contains(id));
}

}  // namespace
}  // namespace conclave
