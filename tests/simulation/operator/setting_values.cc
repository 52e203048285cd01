#include "tests/simulation/operator/setting_values.h"

#include <algorithm>
#include <map>

#include "absl/strings/match.h"
#include "tests/simulation/operator/model.h"

namespace conclave::operator_sim {
namespace {

// Returns the values of texts, and of the numbers whose limits the simulation cannot use.
std::map<std::string, std::vector<std::string>> ChosenValues() {
  return {
      {"errors.deadletterqueue.topic.name", {kDeadLetters, ""}},
      {"follower.replication.throttled.replicas", {"*", "0:3,0:4", ""}},
      {"leader.replication.throttled.replicas", {"*", "0:3,0:4", ""}},
      {"share.auto.offset.reset", {"earliest", "latest", "by_duration:PT10S"}},
      // A timeout below the interval of the heartbeats would fence all brokers.
      {"broker.session.timeout.ms", {"2000", "4000", "20000"}},
      // Thousands of partitions would take too long.
      {"num.partitions", {"1", "2", "3"}},
      // A worker that stops uses up an attempt even of the jobs that it has not begun.
      {"share.delivery.count.limit", {"5", "10000"}},
  };
}

bool DecidesWhereRecordsAre(const SettingDefinition& definition) {
  constexpr const char* kParts[] = {"retention", "remote.",      "cleanup",   "unclean",
                                    "insync",    "flush.policy", "deadletter"};
  return definition.has_effect && std::ranges::any_of(kParts, [&](const char* part) {
           return absl::StrContains(definition.key, part);
         });
}

}  // namespace

std::vector<std::string> ValuesToTry(const SettingDefinition& definition) {
  if (auto chosen = ChosenValues().extract(definition.key)) return chosen.mapped();
  if (definition.type == SettingType::kBoolean) return {"true", "false"};
  if (definition.type == SettingType::kRatio) return {"0", "0.1", "1"};
  if (definition.type != SettingType::kInteger) return definition.choices;
  const int64_t scale = definition.unit == "ms" || definition.unit == "bytes" ? 1'000 : 1;
  std::vector<std::string> values;
  for (const int64_t value : {definition.min, scale, 2 * scale, 30 * scale, definition.max})
    values.push_back(std::to_string(std::clamp(value, definition.min, definition.max)));
  return values;
}

const SettingDefinition& DrawSetting(const SettingsSchema& schema, Random& random) {
  const bool takes_any = random.Below(3) == 0;
  for (;;) {
    const SettingDefinition& drawn =
        schema.definitions()[random.Below(schema.definitions().size())];
    if (takes_any || DecidesWhereRecordsAre(drawn)) return drawn;
  }
}

}  // namespace conclave::operator_sim
