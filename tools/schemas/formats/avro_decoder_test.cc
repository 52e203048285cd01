#include "tools/schemas/formats/avro_decoder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

// Returns the JSON, or "error".
std::string AvroAsJson(const std::vector<std::string>& files, const std::string& data) {
  v1::decoder::Schema schema;
  for (const std::string& text : files) schema.add_files()->set_text(text);
  const auto decode = CompileAvro(schema);
  return decode.ok() ? (*decode)(data).value_or("error") : decode.status().ToString();
}

TEST(AvroDecoderTest, DecodesReferencesAndRecursiveTypes) {
  EXPECT_EQ(AvroAsJson({R"({"type":"enum","name":"x.Color","symbols":["RED","BLUE"]})",
                        R"({"type":"record","name":"Node","namespace":"y","fields":[
                            {"name":"color","type":"x.Color"},{"name":"next","type":["null","Node"]}]})"},
                       std::string("\2\2\0\0", 4)),
            R"({"color":"BLUE","next":{"color":"RED","next":null}})");
  EXPECT_EQ(AvroAsJson({R"({"type":"record","name":"Empty","fields":[]})"}, ""), "{}");
}

TEST(AvroDecoderTest, KeepsLogicalTypesAlsoBehindAName) {
  EXPECT_EQ(AvroAsJson({R"({"type":"record","name":"R","namespace":"n","fields":[
      {"name":"a","type":{"type":"fixed","name":"Money","size":1,"logicalType":"decimal","scale":1}},
      {"name":"b","type":"Money"},
      {"name":"c","type":["null",{"type":"int","logicalType":"date"}]},
      {"name":"d","type":"int","logicalType":"date"}]})"},
                       "\1\2\2\2\2"),
            R"({"a":"0.1","b":"0.2","c":"1970-01-02","d":1})");
}

TEST(AvroDecoderTest, AcceptsTheFormsOfOtherLibraries) {
  EXPECT_EQ(AvroAsJson({R"({"type":"record","name":"Tree","namespace":"db-1.x","fields":[
      {"name":"a","default":"\u0000","type":{"type":"bytes","logicalType":"decimal","connect.default":"\u0000"}},
      {"name":"b","type":{"type":"fixed","name":"other.F","size":1}},
      {"name":"c","type":{"type":"other.F"}},
      {"name":"d","type":{"type":"map","values":"Tree"}}]})"},
                       std::string("\2\7"
                                   "ab\2\2k\2\1"
                                   "cd\0\0",
                                   13)),
            R"({"a":"7","b":"YQ==","c":"Yg==","d":{"k":{"a":"1","b":"Yw==","c":"ZA==","d":{}}}})");
}

TEST(AvroDecoderTest, RefusesDataThatDoesNotFit) {
  EXPECT_EQ(AvroAsJson({R"("string")"}, "\2a"), R"("a")");
  for (const char* data : {"", "\4a", "\2ab", "\1", "\xfe\xff\xff\xff\x7f"})
    EXPECT_EQ(AvroAsJson({R"("string")"}, data), "error");
  EXPECT_EQ(AvroAsJson({R"({"type":"enum","name":"E","symbols":["A"]})"}, "\2"), "error");
  EXPECT_EQ(AvroAsJson({R"(["null","int"])"}, "\4"), "error");
}

}  // namespace
}  // namespace conclave::tools::schemas
