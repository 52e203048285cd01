#include "tools/schemas/record_decoder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "conclave/console/decoder.pb.h"

namespace conclave::tools::schemas {

namespace {

class RecordDecoderTest : public testing::Test, public SystemClock {
 protected:
  MonotonicTime Now() const override { return now_; }

  v1::ErrorCode DecodeWithId(char id) {
    const std::string bytes = std::string(4, '\0') + id;
    RecordView record;
    record.value = bytes;
    return ErrorCodeOf(decoder_.Decode(record).value->status);
  }

  MonotonicTime now_;
  absl::StatusOr<v1::decoder::Schema> schema_ = v1::decoder::Schema();
  int fetches_ = 0;
  std::set<std::string> loaded_;
  RecordDecoder decoder_{[this](const std::string&) {
                           ++fetches_;
                           return schema_;
                         },
                         [this](const v1::decoder::Request& request) {
                           if (request.has_load()) loaded_.insert(request.schema_id());
                           v1::decoder::Response response;
                           response.set_needs_schema(!loaded_.contains(request.schema_id()));
                           return response;
                         },
                         *this};
};

TEST_F(RecordDecoderTest, FetchesASchemaAgainOnlyIfTheDecoderHasLostIt) {
  EXPECT_EQ(DecodeWithId(1), v1::NONE);
  EXPECT_EQ(DecodeWithId(1), v1::NONE);
  EXPECT_EQ(fetches_, 1);
  loaded_.clear();
  EXPECT_EQ(DecodeWithId(1), v1::NONE);
  EXPECT_EQ(fetches_, 2);
}

TEST_F(RecordDecoderTest, AMissingSchemaDoesNotAffectOthers) {
  schema_ = MakeError(v1::RESOURCE_NOT_FOUND, "missing");
  EXPECT_EQ(DecodeWithId(1), v1::RESOURCE_NOT_FOUND);
  schema_ = v1::decoder::Schema();
  EXPECT_EQ(DecodeWithId(1), v1::RESOURCE_NOT_FOUND);
  EXPECT_EQ(DecodeWithId(2), v1::NONE);
}

TEST_F(RecordDecoderTest, KnownSchemasWorkWhileTheRegistryIsDown) {
  EXPECT_EQ(DecodeWithId(1), v1::NONE);
  schema_ = MakeError(v1::NETWORK_EXCEPTION, "down");
  EXPECT_EQ(DecodeWithId(2), v1::NETWORK_EXCEPTION);
  schema_ = v1::decoder::Schema();
  EXPECT_EQ(DecodeWithId(3), v1::NETWORK_EXCEPTION);
  EXPECT_EQ(DecodeWithId(1), v1::NONE);
  now_ = now_ + RecordDecoder::kRetryDelay;
  EXPECT_EQ(DecodeWithId(3), v1::NONE);
}

}  // namespace
}  // namespace conclave::tools::schemas
