#include "tools/cli/base/time_parser.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

// 2026-12-20T10:00:00Z
constexpr int64_t kNow = 1797760800000;

class TimeParserTest : public testing::Test {
 protected:
  TimeParserTest() { UseZone("UTC"); }
  ~TimeParserTest() override { UseZone("UTC"); }

  // Sets the time zone of local times, in the form of POSIX, where signs are reversed.
  static void UseZone(const char* zone) {
    setenv("TZ", zone, 1);
    tzset();
  }

  static int64_t Parse(const char* text) {
    const auto time = TimeParser(WallTime::FromUnixMillis(kNow)).Parse(text);
    EXPECT_TRUE(time.ok()) << text << ": " << time.status();
    return time.value_or(-1);
  }
};

TEST_F(TimeParserTest, AgesCountBackFromNow) {
  EXPECT_EQ(Parse("0s"), kNow);
  EXPECT_EQ(Parse("30s"), kNow - 30'000);
  EXPECT_EQ(Parse("90m"), kNow - 90 * 60'000);
  EXPECT_EQ(Parse("1h"), kNow - 3'600'000);
  EXPECT_EQ(Parse("7d"), kNow - 7 * 86'400'000);
  EXPECT_EQ(Parse("1000000000d"), 0);
}

TEST_F(TimeParserTest, AcceptsMillisecondsSince1970) {
  EXPECT_EQ(Parse("0"), 0);
  EXPECT_EQ(Parse("1797760800000"), kNow);
}

TEST_F(TimeParserTest, RefusesOtherUnitsAndTheFuture) {
  for (const char* wrong : {"1797760800", "20261221", "202612200900", "20261220090000",
                            "1797760800000000", "9223372036854775807", "60", "2062-12-20"}) {
    const absl::Status status = TimeParser(WallTime::FromUnixMillis(kNow)).Parse(wrong).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_REQUEST) << wrong;
  }
}

TEST_F(TimeParserTest, AcceptsIsoTimesWithAnOffset) {
  EXPECT_EQ(Parse("2026-12-20T10:00:00Z"), kNow);
  EXPECT_EQ(Parse("2026-12-20 10:00Z"), kNow);
  EXPECT_EQ(Parse("2026-12-20T12:00:00+02:00"), kNow);
  EXPECT_EQ(Parse("2026-12-20T04:30:00-0530"), kNow);
  EXPECT_EQ(Parse("2026-12-20T10:00:00.5Z"), kNow + 500);
  EXPECT_EQ(Parse("2026-12-20T10:00:00.123999Z"), kNow + 123);
  EXPECT_EQ(Parse("2024-02-29T00:00:00Z"), 1709164800000);
  EXPECT_EQ(Parse("1969-12-31T00:00:00Z"), 0);
}

TEST_F(TimeParserTest, TimesWithoutAnOffsetAreLocal) {
  UseZone("EST5EDT,M3.2.0,M11.1.0");
  EXPECT_EQ(Parse("2026-12-20T05:00:00"), kNow);
  EXPECT_EQ(Parse("2026-12-20"), kNow - 5 * 3'600'000);
  // Daylight saving time.
  EXPECT_EQ(Parse("2026-07-01T00:00"), Parse("2026-07-01T04:00:00Z"));
}

TEST_F(TimeParserTest, OtherTextsAreRefusedWithTheAcceptedForms) {
  for (const char* wrong : {"",
                            "h",
                            "-1",
                            "+1",
                            "1.5",
                            "1 h",
                            "1M",
                            "1h30m",
                            "9223372036854775808",
                            "9223372036854775807s",
                            "yesterday",
                            "2026-13-01",
                            "2026-02-29",
                            "2026-12-20T",
                            "2026-12-20Z",
                            "2026-12-20T10",
                            "2026-12-20T24:00:00Z",
                            "2026-12-20T10:00:00.Z",
                            "2026-12-20T10:00:00+2",
                            "2026-12-20T10:00:00Zx",
                            "26-12-20"}) {
    const absl::Status status = TimeParser(WallTime::FromUnixMillis(kNow)).Parse(wrong).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_REQUEST) << wrong;
    for (const char* form : {"1h", "2026-12-20T10:00:00Z", "milliseconds"}) {
      EXPECT_NE(status.message().find(form), std::string::npos) << status;
    }
  }
}

TEST_F(TimeParserTest, IsoTextsCanBeReadBack) {
  EXPECT_EQ(IsoTimeText(kNow + 7), "2026-12-20T10:00:00.007Z");
  EXPECT_EQ(IsoTimeText(0), "1970-01-01T00:00:00.000Z");
  EXPECT_EQ(IsoTimeText(-1), "1969-12-31T23:59:59.999Z");
  EXPECT_EQ(Parse(IsoTimeText(kNow + 7).c_str()), kNow + 7);
}

}  // namespace
}  // namespace conclave::tools
