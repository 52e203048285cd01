#include "common/data/config/setting.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/edit_distance.h"
#include "common/base/error/error.h"

namespace conclave {
namespace {

SettingDefinition Define(const std::string& key, SettingType type) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = type;
  definition.documentation = "What it does.";
  return definition;
}

SettingsSchema Schema() {
  SettingDefinition count = Define("retry.count", SettingType::kInteger);
  count.unit = "ms";
  count.default_value = "3";
  count.min = -1;
  count.max = 10;
  SettingDefinition mode = Define("mode", SettingType::kChoice);
  mode.choices = {"fast", "safe"};
  mode.refused = {{"wild", "it comes later"}};
  SettingDefinition hosts = Define("hosts", SettingType::kEndpointList);
  hosts.required = true;
  return SettingsSchema("test", {count, mode, hosts, Define("flag", SettingType::kBoolean),
                                 Define("host", SettingType::kEndpoint)});
}

std::string Message(const absl::Status& status) {
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
  return std::string(status.message());
}

TEST(SettingTest, ValuesAreCheckedAndMadeCanonical) {
  const SettingsSchema schema = Schema();
  EXPECT_EQ(*schema.Check("retry.count", "-1"), "-1");
  EXPECT_EQ(*schema.Check("retry.count", "007"), "7");
  EXPECT_EQ(*schema.Check("mode", "safe"), "safe");
  EXPECT_EQ(*schema.Check("hosts", "a:1, b:2"), "a:1,b:2");
  for (const char* bad : {"", "x", "11", "-2", "1x", " 1", "1.0", "99999999999999999999"}) {
    const std::string message = Message(schema.Check("retry.count", bad).status());
    EXPECT_NE(message.find("an integer from -1 to 10 (ms)"), std::string::npos) << message;
  }
  EXPECT_NE(Message(schema.Check("mode", "slow").status()).find("fast or safe"), std::string::npos);
  EXPECT_NE(Message(schema.Check("mode", "wild").status()).find("it comes later"),
            std::string::npos);
  EXPECT_FALSE(schema.Check("flag", "yes").ok());
  EXPECT_FALSE(schema.Check("host", "a:1,b:2").ok());
}

TEST(SettingTest, UnknownKeysGetASuggestion) {
  const SettingsSchema schema = Schema();
  EXPECT_NE(Message(schema.Check("retry.cuont", "1").status()).find("'retry.count'"),
            std::string::npos);
  EXPECT_EQ(schema.Nearest(schema.scope() + ".mode"), "mode");
  EXPECT_LT(Message(schema.Check(std::string(100000, 'x'), "1").status()).size(), 300u);
}

TEST(SettingTest, TypedGetters) {
  const SettingsSchema schema = Schema();
  Settings settings(schema);
  EXPECT_NE(Message(settings.CheckRequired()).find("hosts is required but not set"),
            std::string::npos);
  EXPECT_EQ(settings.Integer("retry.count"), 3);
  EXPECT_FALSE(settings.IsGiven("retry.count"));
  ASSERT_TRUE(settings.Set("retry.count", "5").ok());
  EXPECT_EQ(settings.Milliseconds("retry.count"), Duration::Milliseconds(5));
  EXPECT_FALSE(settings.Text("mode").has_value());
  ASSERT_TRUE(settings.Set("hosts", "a:1,[::1]:2").ok());
  EXPECT_TRUE(settings.CheckRequired().ok());
  EXPECT_EQ(settings.EndpointList("hosts"), (std::vector<Endpoint>{{"a", 1}, {"::1", 2}}));
  EXPECT_FALSE(settings.EndpointOf("host").has_value());
  ASSERT_TRUE(settings.Set("flag", "true").ok());
  EXPECT_TRUE(settings.Boolean("flag"));
}

TEST(EndpointTest, OnlyHostAndPort) {
  EXPECT_EQ(ToString(*ParseEndpoint("localhost:7400")), "localhost:7400");
  EXPECT_EQ(ToString(*ParseEndpoint("[fe80::1]:0")), "[fe80::1]:0");
  for (const char* bad : {"", ":", "a", "a:", ":1", "a:65536", "a:-1", "http://a:1", "a b:1",
                          "::1:80", "[]:1", "[x]:1", "a:1 ", "a:0x1"}) {
    EXPECT_FALSE(ParseEndpoint(bad).ok()) << bad;
  }
  EXPECT_FALSE(ParseEndpointList("a:1,").ok());
  EXPECT_FALSE(ParseEndpoint(absl::StrCat(std::string(254, 'a'), ":1")).ok());
}

TEST(EndpointTest, SpellingsOfOneAddressAreEqual) {
  for (const auto& [text, canonical] :
       std::vector<std::pair<const char*, const char*>>{{"[0:0:0:0:0:0:0:1]:80", "[::1]:80"},
                                                        {"[2001:DB8::0001]:80", "[2001:db8::1]:80"},
                                                        {"[::ffff:10.0.0.1]:80", "10.0.0.1:80"},
                                                        {"127.1:80", "127.0.0.1:80"},
                                                        {"LocalHost:080", "localhost:80"}}) {
    const auto endpoint = ParseEndpoint(text);
    ASSERT_TRUE(endpoint.ok()) << endpoint.status();
    EXPECT_EQ(ToString(*endpoint), canonical);
    EXPECT_EQ(*endpoint, *ParseEndpoint(canonical));
  }
}

TEST(EndpointTest, EverySpellingOfAWildcardIsKnown) {
  for (const char* text :
       {"0.0.0.0:1", "0:1", "0.0:1", "000.0.0.0:1", "0x0:1", "[::]:1", "[0:0:0:0:0:0:0:0]:1",
        "[0::0]:1", "[::0.0.0.0]:1", "[::ffff:0.0.0.0]:1", "[::FFFF:0:0]:1"}) {
    const auto endpoint = ParseEndpoint(text);
    ASSERT_TRUE(endpoint.ok()) << endpoint.status();
    EXPECT_TRUE(IsWildcard(*endpoint)) << text;
  }
  for (const char* text : {"127.0.0.1:1", "[::1]:1", "localhost:1", "0.0.0.0.example:1"}) {
    EXPECT_FALSE(IsWildcard(*ParseEndpoint(text))) << text;
  }
}

TEST(EndpointTest, AnIpv6AddressWithoutBracketsIsShownWithThem) {
  for (const auto& [text, advice] : std::vector<std::pair<const char*, const char*>>{
           {"::1:7400", "write [::1]:7400"},
           {":::7400", "write [::]:7400"},
           {"2001:db8::5:7400", "write [2001:db8::5]:7400"},
           {"2001:db8:0:0:0:0:0:1:7400", "write [2001:db8:0:0:0:0:0:1]:7400"},
           {"2001:db8:0:0:0:0:0:1", "write [2001:db8:0:0:0:0:0:1]:PORT"},
           {"2001:db8::", "write [2001:db8::]:PORT"},
           {"::", "write [::]:PORT"}}) {
    const absl::Status status = ParseEndpoint(text).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
    EXPECT_NE(status.message().find(advice), std::string::npos) << status;
  }
}

TEST(EditDistanceTest, CountsInsertionsDeletionsAndReplacements) {
  EXPECT_EQ(EditDistance("", ""), 0u);
  EXPECT_EQ(EditDistance("", "abc"), 3u);
  EXPECT_EQ(EditDistance("kitten", "sitting"), 3u);
  EXPECT_EQ(EditDistance("abc", "abc"), 0u);
}

}  // namespace
}  // namespace conclave
