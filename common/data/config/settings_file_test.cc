#include "common/data/config/settings_file.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "common/base/error/error.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"

namespace conclave {
namespace {

std::string ErrorOf(std::string_view text) {
  Settings settings(BrokerSettings());
  const absl::Status status = ReadSettingsText(text, "broker.toml", settings);
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
  return std::string(status.message());
}

TEST(SettingsFileTest, VariablesSetValuesAndOverridesReplaceThem) {
  const auto settings =
      LoadSettings(BrokerSettings(), "", {"rack=b"},
                   {"PATH=/bin", "CONCLAVE_BOOTSTRAP=x:1", "CONCLAVE_SET_BROKER_ID=4",
                    "CONCLAVE_SET_RACK=a", "CONCLAVE_SET_CONTROLLERS=c:1",
                    "CONCLAVE_SET_LISTENERS=out=kafka://h:1", "CONCLAVE_SET_DATA_DIR="});
  ASSERT_TRUE(settings.ok()) << settings.status();
  EXPECT_EQ(settings->Integer("broker.id"), 4);
  EXPECT_EQ(settings->Text("rack"), "b");
  EXPECT_EQ(settings->Text("listeners"), "out=kafka://h:1");
  EXPECT_FALSE(settings->IsGiven("data.dir"));
}

TEST(SettingsFileTest, AnUnknownVariableIsNamed) {
  Settings settings(BrokerSettings());
  const absl::Status status = ReadSettingVariables({"CONCLAVE_SET_RAK=a"}, settings);
  EXPECT_TRUE(
      std::string(status.message()).starts_with("the environment variable CONCLAVE_SET_RAK"))
      << status;
}

TEST(SettingsFileTest, AVariableCanNameEverySetting) {
  for (const SettingsSchema* schema : {&BrokerSettings(), &ControllerSettings()}) {
    for (const SettingDefinition& definition : schema->definitions()) {
      EXPECT_EQ(definition.key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789."),
                std::string::npos)
          << definition.key;
    }
  }
}

TEST(SettingsFileTest, DottedKeysTablesAndArrays) {
  Settings settings(BrokerSettings());
  const absl::Status status = ReadSettingsText(
      "broker.id = 3\n"
      "controllers = [\"a:1\", \"b:2\"]\n"
      "\"data.dir\" = \"/var/lib/x\"\n"
      "[replica.lag.time]\n"
      "max.ms = 5000\n",
      "broker.toml", settings);
  ASSERT_TRUE(status.ok()) << status;
  const auto config = MakeBrokerConfig(settings);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->broker_id, BrokerId(3));
  EXPECT_EQ(config->controllers, (std::vector<Endpoint>{{"a", 1}, {"b", 2}}));
  EXPECT_EQ(config->data_dirs, std::vector<std::string>{"/var/lib/x"});
  EXPECT_EQ(config->replica_lag_time_max, Duration::Seconds(5));
  EXPECT_EQ(config->heartbeat_interval, Duration::Milliseconds(500));
  EXPECT_EQ(config->listener, (Endpoint{"localhost", 7400}));
  EXPECT_FALSE(config->advertised_listener.has_value());
}

TEST(SettingsFileTest, EachPathOfAListStartsAtTheDirectoryOfTheFile) {
  Settings settings(BrokerSettings());
  ASSERT_TRUE(ReadSettingsText(R"(data.dirs = ["a", "/b"])", "/etc/broker.toml", settings).ok());
  EXPECT_EQ(settings.Text("data.dirs"), "/etc/a,/b");
}

TEST(SettingsFileTest, ARelativePathStartsAtTheDirectoryOfTheFile) {
  const auto data_dir = [](const std::string& file, const std::string& text) {
    Settings settings(BrokerSettings());
    const absl::Status status = ReadSettingsText("data.dir = \"" + text + "\"", file, settings);
    EXPECT_TRUE(status.ok()) << status;
    return settings.Text("data.dir").value_or("");
  };
  EXPECT_EQ(data_dir("/etc/conclave/broker.toml", "data"), "/etc/conclave/data");
  EXPECT_EQ(data_dir("broker-1/conclave.toml", "data"), "broker-1/data");
  EXPECT_EQ(data_dir("broker.toml", "data"), "data");
  EXPECT_EQ(data_dir("/etc/conclave/broker.toml", "/var/lib/data"), "/var/lib/data");
  Settings settings(BrokerSettings());
  ASSERT_TRUE(ReadSettingOverrides({"data.dir=data"}, settings).ok());
  EXPECT_EQ(settings.Text("data.dir"), "data");
}

TEST(SettingsFileTest, ErrorsNameFileLineKeyAndWhatIsAllowed) {
  const std::string unknown = ErrorOf("broker.id = 1\n\nreplica.lag.max.ms = 1\n");
  EXPECT_EQ(unknown.find("broker.toml:3: "), 0u) << unknown;
  EXPECT_NE(unknown.find("'replica.lag.time.max.ms'"), std::string::npos) << unknown;
  const std::string value = ErrorOf("\nbroker.id = -4\n");
  EXPECT_EQ(value.find("broker.toml:2: broker.id cannot be '-4'"), 0u) << value;
  EXPECT_NE(ErrorOf("broker.id = 1.5")
                .find("broker.toml:1: broker.id has a value of an unsupported type"),
            std::string::npos);
  EXPECT_EQ(ErrorOf("rack = \"a\"\nbroker.id = = 2\n").find("broker.toml:2: invalid TOML"), 0u);
  EXPECT_NE(ErrorOf("data.dir = \"a\"\n\"data.dir\" = \"b\"").find("already"), std::string::npos);
}

TEST(SettingsFileTest, OverridesWin) {
  const std::string path = std::string(std::getenv("TEST_TMPDIR")) + "/controller.toml";
  std::ofstream(path) << "node.id = 1\ndata.dir = \"/d\"\nlistener = \"localhost:0\"\n";
  const auto settings =
      LoadSettings(ControllerSettings(), path, {"node.id=2", "controller.bootstrap=1@a:1,2@b:2"});
  ASSERT_TRUE(settings.ok()) << settings.status();
  const auto config = MakeControllerConfig(*settings);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->node_id, NodeId(2));
  ASSERT_EQ(config->bootstrap.size(), 2u);
  EXPECT_EQ(config->bootstrap[1].node_id, NodeId(2));
  EXPECT_EQ(ToString(config->bootstrap[1].endpoint), "b:2");
  EXPECT_EQ(config->listener.port, 0);
  EXPECT_EQ(config->heartbeat_interval, Duration::Milliseconds(200));
  EXPECT_EQ(config->election_timeout_min, Duration::Milliseconds(500));
  EXPECT_EQ(config->election_timeout_max, Duration::Milliseconds(1000));
  EXPECT_EQ(config->broker_session_timeout, Duration::Seconds(6));
  EXPECT_EQ(config->broker_session_grace, Duration::Milliseconds(200));
}

TEST(SettingsFileTest, ErrorsNameMissingAndContradictorySettings) {
  const auto error = [](const std::vector<std::string>& overrides) {
    const auto settings = LoadSettings(ControllerSettings(), "", overrides);
    if (!settings.ok()) return std::string(settings.status().message());
    return std::string(MakeControllerConfig(*settings).status().message());
  };
  EXPECT_NE(error({}).find("node.id is required but not set"), std::string::npos);
  EXPECT_NE(error({"node.id"}).find("--set key=value"), std::string::npos);
  EXPECT_NE(error({"node.id=x"}).find("--set node.id=x: "), std::string::npos);
  EXPECT_NE(error({"node.id=1", "data.dir=/d", "quorum.election.timeout.max.ms=400"}).find("max"),
            std::string::npos);
  EXPECT_NE(error({"node.id=1", "data.dir=/d", "advertised.listener=h:0"}).find("port 0"),
            std::string::npos);
  for (const char* wildcard : {"0.0.0.0:1", "0:1", "000.0.0.0:1", "[::]:1", "[::ffff:0.0.0.0]:1"}) {
    const std::string address(wildcard);
    EXPECT_NE(error({"node.id=1", "data.dir=/d", "listener=" + address}).find("every address"),
              std::string::npos);
    EXPECT_NE(
        error({"node.id=1", "data.dir=/d", "advertised.listener=" + address}).find("every address"),
        std::string::npos);
  }
  EXPECT_EQ(error({"node.id=1", "data.dir=/d", "listener=[::]:1", "advertised.listener=h:1"}), "");
  EXPECT_EQ(error({"node.id=1", "data.dir=/d"}), "");
  EXPECT_FALSE(LoadSettings(ControllerSettings(), "/no/such/file", {}).ok());
}

TEST(RelatedSchemaTest, ATopicSettingInABrokerFileIsExplained) {
  const absl::Status status = BrokerSettings().UnknownKey("retention.ms");
  EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG);
  const std::string message(status.message());
  EXPECT_NE(message.find("conclave config set log.retention.ms="), std::string::npos) << message;
  const std::string other(BrokerSettings().UnknownKey("preallocate").message());
  EXPECT_NE(other.find("is a topic setting"), std::string::npos) << other;
  EXPECT_NE(other.find("conclave topic alter"), std::string::npos) << other;
}

}  // namespace
}  // namespace conclave
