#include "tools/schemas/formats/decoder_service.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(DecoderServiceTest, KeepsALimitedNumberOfSchemas) {
  DecoderService service;
  v1::decoder::Request decode;
  decode.set_schema_id("0");
  decode.set_decode("[ 1 ]");
  v1::decoder::Request load;
  load.mutable_load()->set_format("JSON");
  for (size_t id = 0; id <= DecoderService::kMaxSchemas; ++id) {
    EXPECT_EQ(service.Answer(decode).json(), id == 0 ? "" : "[1]");
    load.set_schema_id(std::to_string(id));
    EXPECT_EQ(service.Answer(load).problem(), "");
  }
  EXPECT_TRUE(service.Answer(decode).needs_schema());
  load.mutable_load()->set_format("XML");
  EXPECT_NE(service.Answer(load).problem(), "");
}

}  // namespace
}  // namespace conclave::tools::schemas
