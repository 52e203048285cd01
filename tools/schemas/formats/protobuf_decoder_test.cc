#include "tools/schemas/formats/protobuf_decoder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(ProtobufDecoderTest, DecodesTheNamedMessageOfATextWithImports) {
  v1::decoder::Schema schema;
  schema.add_files()->set_text(R"(syntax = "proto3";
      import "confluent/meta.proto";
      import "google/protobuf/timestamp.proto";
      import "google/type/date.proto";
      message First { int32 a_b = 1 [(confluent.field_meta) = { doc: "text" }]; }
      message Second { message Inner { google.protobuf.Timestamp at = 1; google.type.Date day = 2; } })");
  const auto decode = CompileProtobuf(schema);
  ASSERT_TRUE(decode.ok()) << decode.status();
  EXPECT_EQ((*decode)(std::string(1, '\0')).value_or("error"), R"({"a_b":0})");
  // The order of the JSON fields depends on the version of Protobuf.
  EXPECT_THAT(
      (*decode)(std::string("\4\2\0\x0a\2\x08\1\x12\2\x08\7", 11)).value_or("error"),
      testing::AnyOf(R"({"day":{"year":7,"month":0,"day":0},"at":"1970-01-01T00:00:01Z"})",
                     R"({"at":"1970-01-01T00:00:01Z","day":{"year":7,"month":0,"day":0}})"));
  for (const char* data : {"", "\1", "\2\4", "\4\2\2", "\2\2\x0a"})
    EXPECT_FALSE((*decode)(data).ok());
}

TEST(ProtobufDecoderTest, RefusesAnInvalidSchema) {
  v1::decoder::Schema schema;
  schema.add_files()->set_text("syntax = 'proto3'; message {");
  EXPECT_THAT(CompileProtobuf(schema).status().ToString(), testing::HasSubstr("line 1"));
}

}  // namespace
}  // namespace conclave::tools::schemas
