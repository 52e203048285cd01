#include "tools/redrive/dead_letter.h"

#include <gtest/gtest.h>

#include <map>

namespace conclave::tools {
namespace {

DeadLetter LetterWith(const char* value, const char* offset = "7") {
  v1::Record record;
  if (value != nullptr) record.set_value(value);
  const std::map<std::string, std::string> headers = {
      {"topic", "t"}, {"partition", "2"}, {"offset", offset}, {"group", "g"}};
  for (const auto& [name, text] : headers) {
    v1::RecordHeader& header = *record.add_headers();
    header.set_key("__dlq.errors." + name);
    header.set_value(text);
  }
  return DeadLetter(record);
}

TEST(DeadLetterTest, ReadsItsHeaders) {
  EXPECT_EQ(LetterWith("v").origin(), DeadLetter::Origin({"t", PartitionIndex(2)}, Offset(7)));
  EXPECT_EQ(LetterWith("v", "seven").origin(), std::nullopt);
  EXPECT_TRUE(LetterWith("v").IsOfGroup("g"));
  EXPECT_FALSE(LetterWith("v").IsOfGroup("other"));
}

TEST(DeadLetterTest, SendsItsOwnContentsOnlyIfTheyAreTrusted) {
  v1::Record original;
  original.set_value("real");
  EXPECT_EQ(LetterWith("real").RecordToSend(original, false).value().value, "real");
  EXPECT_EQ(LetterWith(nullptr).RecordToSend(original, false).value().value, "real");
  EXPECT_FALSE(LetterWith("forged").RecordToSend(original, false).ok());
  EXPECT_FALSE(LetterWith("copy").RecordToSend(std::nullopt, false).ok());
  EXPECT_FALSE(LetterWith(nullptr).RecordToSend(std::nullopt, true).ok());
  const auto trusted = LetterWith("copy").RecordToSend(std::nullopt, true).value();
  EXPECT_EQ(trusted.value, "copy");
  EXPECT_TRUE(trusted.headers.empty());
}

TEST(DeadLetterTest, ARecordWithOtherHeadersIsNotItsOriginal) {
  v1::Record letter = LetterWith("same").record();
  v1::Record original = letter;
  letter.add_headers()->set_key("job-1");
  original.add_headers()->set_key("job-2");
  EXPECT_FALSE(DeadLetter(letter).RecordToSend(original, false).ok());
  EXPECT_EQ(DeadLetter(letter).RecordToSend(letter, false).value().headers.size(), 5u);
}

}  // namespace
}  // namespace conclave::tools
