#include "common/network/bucket/s3/xml_elements.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::bucket {
namespace {

TEST(XmlElementsTest, FindsTextsByTheirPaths) {
  const auto xml = XmlElements::Parse(
      "<?xml version='1.0'?><a xmlns='x'><b>1 &amp; 2</b><c><b>3</b></c><b/></a>");
  ASSERT_TRUE(xml);
  EXPECT_EQ(xml->All("a/b"), (std::vector<std::string>{"1 & 2", ""}));
  EXPECT_EQ(xml->First("a/c/b"), "3");
  EXPECT_EQ(xml->First("b"), "");
}

TEST(XmlElementsTest, RefusesBrokenAndHostileDocuments) {
  std::string deep;
  std::string wide;
  for (int i = 0; i < 1'000; ++i) deep = "<a>" + deep + "</a>";
  for (int i = 0; i < 100'001; ++i) wide += "<b/>";
  for (const std::string& xml : std::vector<std::string>{"", "text", "<a><b></a>", "<a>1",
                                                         "<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>",
                                                         deep, "<a>" + wide + "</a>"}) {
    EXPECT_FALSE(XmlElements::Parse(xml)) << xml.substr(0, 40);
  }
}

}  // namespace
}  // namespace conclave::bucket
