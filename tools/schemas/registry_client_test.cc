#include "tools/schemas/registry_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/protobuf/printing.h"

namespace conclave::tools::schemas {

namespace {

absl::StatusOr<v1::decoder::Schema> FetchFrom(std::map<std::string, HttpAnswer> answers) {
  const auto get = [&](const std::string& path, Duration) {
    return answers.try_emplace(path, HttpAnswer{404, ""}).first->second;
  };
  return RegistryClient("http://registry", get, SystemClock()).Fetch("7");
}

TEST(RegistryClientTest, ReadsEachReferenceOnceAlsoInACycle) {
  const std::string references = R"("references":[{"name":"b","subject":"x/b","version":2}]})";
  const auto schema = FetchFrom(
      {{"/schemas/ids/7", {200, R"({"schema":"A",)" + references}},
       {"/subjects/x%2fb/versions/2?deleted=true", {200, R"({"schema":"B",)" + references}}});
  ASSERT_TRUE(schema.ok()) << schema.status();
  EXPECT_EQ(MessageAsText(*schema),
            R"(format: "AVRO" files { name: "b" text: "B" } files { text: "A" })");
}

TEST(RegistryClientTest, LimitsAnEndlessChainOfReferences) {
  int count = 0;
  const auto get = [&](const std::string&, Duration) {
    return HttpAnswer{200, R"({"schema":"","references":[{"subject":"s","version":1,"name":")" +
                               std::to_string(++count) + "\"}]}"};
  };
  EXPECT_EQ(ErrorCodeOf(RegistryClient("", get, SystemClock()).Fetch("7").status()),
            v1::INVALID_RECORD);
}

TEST(RegistryClientTest, DistinguishesAMissingSchemaFromAnUnusableRegistry) {
  const auto code_for = [](HttpAnswer answer) {
    return ErrorCodeOf(FetchFrom({{"/schemas/ids/7", answer}}).status());
  };
  EXPECT_EQ(code_for({404, ""}), v1::RESOURCE_NOT_FOUND);
  EXPECT_EQ(code_for({401, ""}), v1::AUTHENTICATION_FAILED);
  EXPECT_EQ(code_for({503, ""}), v1::NETWORK_EXCEPTION);
  EXPECT_EQ(code_for({200, "<html>"}), v1::NETWORK_EXCEPTION);
  EXPECT_EQ(
      code_for({200, "{\"schema\":" + std::string(50'000, '[') + std::string(50'000, ']') + "}"}),
      v1::NETWORK_EXCEPTION);
}

}  // namespace
}  // namespace conclave::tools::schemas
