#include "common/data/config/group_config.h"

#include "common/data/config/definitions.h"

namespace conclave {
namespace {

constexpr char kSessionTimeoutKey[] = "consumer.session.timeout.ms";

}  // namespace

const SettingsSchema& GroupSettings() {
  static const auto* const kSchema = new SettingsSchema(
      "group", {Live(SettingScope::kGroup,
                     MillisecondsSetting(
                         kSessionTimeoutKey, 45'000, 6'000, 30 * 60 * 1000,
                         "The coordinator removes a member that has sent no heartbeat for this "
                         "long. It applies to Kafka clients with group.protocol=consumer that join "
                         "after the change. Other clients choose their timeout themselves."))});
  return *kSchema;
}

std::optional<Duration> SessionTimeoutOfGroup(const SettingMap& stored) {
  const auto found = stored.find(kSessionTimeoutKey);
  Settings settings(GroupSettings());
  if (found == stored.end() || !settings.Set(found->first, found->second).ok()) return std::nullopt;
  return settings.Milliseconds(kSessionTimeoutKey);
}

}  // namespace conclave
