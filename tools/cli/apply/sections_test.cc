#include "tools/cli/apply/sections.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

absl::StatusOr<Sections> SectionsOf(const std::string& text) {
  return ReadSections(FileTable::Parse(text, "f").value());
}

TEST(SectionsTest, AFileManagesOnlyTheSectionsThatItHas) {
  const auto sections = SectionsOf("quota = []");
  ASSERT_EQ(sections.value().size(), 1);
  EXPECT_EQ(sections->front()->key(), "quota");
  EXPECT_FALSE(SectionsOf("").ok());
  EXPECT_FALSE(SectionsOf("quota = []\nacls = []").ok());
}

TEST(SectionsTest, TheExportOfAnEmptyClusterManagesAllSections) {
  EXPECT_EQ(SectionsOf(ExportSections(AllSections()).value()).value().size(), SectionKeys().size());
}

}  // namespace
}  // namespace conclave::tools
