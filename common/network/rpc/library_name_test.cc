#include "common/network/transport/library_name.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

TEST(LibraryNameTest, KeepsTheFirstPrintableWord) {
  EXPECT_EQ(LibraryName("conclave-cpp/1.0 grpc-c/29").text(), "conclave-cpp/1.0");
  EXPECT_EQ(LibraryName("a\x1b[2J").text(), "a");
  EXPECT_EQ(LibraryName("a\xff").text(), "a");
  EXPECT_EQ(LibraryName(std::string(999, 'x')).text().size(), LibraryName::kMaxBytes);
}

}  // namespace
}  // namespace conclave
