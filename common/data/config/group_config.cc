#include "common/data/config/group_config.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "common/base/error/error.h"
#include "common/data/config/definitions.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

constexpr char kSessionTimeoutKey[] = "consumer.session.timeout.ms";
constexpr char kShareStartKey[] = "share.auto.offset.reset";
constexpr int64_t kMillisecondsPerDay = 24 * 3600 * 1000;

SettingDefinition GroupText(const char* key, const char* default_value,
                            std::vector<std::string> choices, const char* documentation) {
  SettingDefinition definition;
  definition.key = key;
  definition.type = choices.empty() ? SettingType::kText : SettingType::kChoice;
  definition.default_value = default_value;
  definition.choices = std::move(choices);
  definition.documentation = documentation;
  return definition;
}

std::vector<SettingDefinition> ShareDeliverySettings() {
  return {
      GroupText(kShareStartKey, "latest", {},
                "Where a share group starts in a topic that it has not read: earliest, latest, or "
                "an age such as by_duration:PT2H. If this is not set, Conclave's own workers start "
                "at the earliest record."),
      GroupText("share.isolation.level", "read_uncommitted", {"read_uncommitted", "read_committed"},
                "With read_committed, members get no records of open or aborted transactions."),
      MillisecondsSetting("share.record.lock.duration.ms", 30'000, 1000, kMillisecondsPerDay / 2,
                          "A delivery fails if the member neither acknowledges the record nor "
                          "renews its lock for this long."),
      BooleanSetting("share.renew.acknowledge.enable", true, "Whether members may renew locks."),
      IntegerSetting("share.partition.max.record.locks", 2000, 1, 100'000,
                     "How many records of one partition the members may have locked together."),
      IntegerSetting("share.partition.max.unfinished.records", 20'000, 100, 100'000,
                     "How many records of one partition may be locked, or wait for a retry or a "
                     "dead letter. At this limit, members get only retries."),
      BooleanSetting("share.fair.distribution.enable", false,
                     "Whether each member gets at most an equal part of the waiting records. Use "
                     "it if Kafka clients with a large max.poll.records leave others idle."),
      MillisecondsSetting("share.session.timeout.ms", 45'000, 6000, 30 * 60 * 1000,
                          "The coordinator removes a Kafka client from a share group if it has "
                          "sent no heartbeat for this long."),
      MillisecondsSetting("share.heartbeat.interval.ms", 5000, 500, 60'000,
                          "The longest time between two heartbeats of such a client. At most a "
                          "third of the session timeout applies."),
  };
}

std::vector<SettingDefinition> ShareFailureSettings() {
  return {
      IntegerSetting("share.delivery.count.limit", 5, 1, 10'000,
                     "After this many failed deliveries, a record is not delivered again."),
      MillisecondsSetting("share.retry.backoff.ms", 0, 0, 7 * kMillisecondsPerDay,
                          "How long a released record waits for its second delivery. The delay "
                          "doubles with each further delivery."),
      MillisecondsSetting("share.retry.backoff.max.ms", 3'600'000, 0, 7 * kMillisecondsPerDay,
                          "The longest delay before a retry, also if a member asks for more."),
      GroupText(
          kDeadLetterTopic, "", {},
          "The topic that gets the records that were rejected or have failed too often. It "
          "needs errors.deadletterqueue.group.enable=true. The user who sets this, and all "
          "members, need the permission to write to it. Empty: such records are only counted."),
      BooleanSetting("errors.deadletterqueue.copy.record.enable", true,
                     "Whether a dead letter contains the key, the value and the headers of its "
                     "record. Kafka's default is false."),
  };
}

std::vector<SettingDefinition> GroupDefinitions() {
  std::vector<SettingDefinition> all = {
      Live(SettingScope::kGroup,
           MillisecondsSetting(
               kSessionTimeoutKey, 45'000, 6'000, 30 * 60 * 1000,
               "The coordinator removes a member that has sent no heartbeat for this "
               "long. It applies to Kafka clients with group.protocol=consumer that join "
               "after the change. Other clients choose their timeout themselves."))};
  for (const auto& part : {ShareDeliverySettings(), ShareFailureSettings()}) {
    for (const SettingDefinition& definition : part)
      all.emplace_back(Live(SettingScope::kGroup, definition)).level = kShareLevel;
  }
  return all;
}

// Parses a duration of ISO 8601 with days, hours, minutes and seconds, such as P1DT12H (KIP-1106).
std::optional<Duration> ParseIsoDuration(std::string_view text) {
  constexpr double kMaxSeconds = 100.0 * 365 * 86400;
  double seconds = 0;
  const auto take = [&](char unit, double factor) {
    double number = 0;
    const auto [end, error] =
        std::from_chars(text.begin(), text.end(), number, std::chars_format::fixed);
    if (error != std::errc() || !(number >= 0) || end == text.end() || *end != unit) return;
    seconds += number * factor;
    text = std::string_view(end + 1, text.end());
  };
  if (!text.starts_with('P') || text == "P" || text.ends_with('T')) return std::nullopt;
  text.remove_prefix(1);
  take('D', 86400);
  if (text.starts_with('T')) {
    text.remove_prefix(1);
    take('H', 3600);
    take('M', 60);
    take('S', 1);
  }
  if (!text.empty()) return std::nullopt;
  return Duration::Milliseconds(static_cast<int64_t>(std::min(seconds, kMaxSeconds) * 1000));
}

std::optional<ShareGroupConfig::Start> ParseShareStart(const std::string& text) {
  using Start = ShareGroupConfig::Start;
  constexpr std::string_view kPrefix = "by_duration:";
  if (text == "earliest") return Start{Start::kEarliest};
  if (text == "latest") return Start{Start::kLatest};
  if (!text.starts_with(kPrefix)) return std::nullopt;
  const auto age = ParseIsoDuration(absl::AsciiStrToUpper(text.substr(kPrefix.size())));
  return age ? std::optional(Start{Start::kByAge, *age}) : std::nullopt;
}

}  // namespace

const SettingsSchema& GroupSettings() {
  static const auto* const kSchema = new SettingsSchema("group", GroupDefinitions());
  return *kSchema;
}

absl::Status CheckGroupSettings(const SettingMap& stored) {
  const auto start = stored.find(kShareStartKey);
  if (start == stored.end() || (start->second.size() <= 100 && ParseShareStart(start->second)))
    return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, kShareStartKey,
                   " must be earliest, latest, or an age such as "
                   "by_duration:PT2H or by_duration:P7D");
}

std::optional<Duration> SessionTimeoutOfGroup(const SettingMap& stored) {
  const auto found = stored.find(kSessionTimeoutKey);
  Settings settings(GroupSettings());
  if (found == stored.end() || !settings.Set(found->first, found->second).ok()) return std::nullopt;
  return settings.Milliseconds(kSessionTimeoutKey);
}

ShareGroupConfig ResolveShareGroupConfig(const SettingMap& stored) {
  Settings settings(GroupSettings());
  // The default replaces a value that only another version accepts.
  for (const auto& [key, value] : stored) settings.Set(key, value).IgnoreError();
  const Duration session_timeout = settings.Milliseconds("share.session.timeout.ms");
  return {.start = settings.IsGiven(kShareStartKey)
                       ? ParseShareStart(*settings.Text(kShareStartKey))
                       : std::nullopt,
          .read_committed = settings.Text("share.isolation.level") == "read_committed",
          .lock_duration = settings.Milliseconds("share.record.lock.duration.ms"),
          .allows_renewal = settings.Boolean("share.renew.acknowledge.enable"),
          .max_locks = settings.Integer("share.partition.max.record.locks"),
          .max_unfinished = settings.Integer("share.partition.max.unfinished.records"),
          .has_fair_shares = settings.Boolean("share.fair.distribution.enable"),
          .session_timeout = session_timeout,
          .heartbeat_interval =
              std::min(settings.Milliseconds("share.heartbeat.interval.ms"), session_timeout / 3),
          .delivery_limit = static_cast<int32_t>(settings.Integer("share.delivery.count.limit")),
          .retry_delay = settings.Milliseconds("share.retry.backoff.ms"),
          .max_retry_delay = settings.Milliseconds("share.retry.backoff.max.ms"),
          .dead_letter_topic = *settings.Text(kDeadLetterTopic),
          .copies_dead_records = settings.Boolean("errors.deadletterqueue.copy.record.enable")};
}

}  // namespace conclave
