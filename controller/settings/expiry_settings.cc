#include "controller/settings/expiry_settings.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/units.h"
#include "common/data/metadata/expiry_times.h"
#include "common/data/metadata/offsets_topic.h"

namespace conclave::controller {
namespace {

// Returns the value in effect with these sources; nullopt if it is no number.
std::optional<int64_t> ValueOf(const char* key, const SettingSources& sources) {
  const OriginatedValue in_effect = ValuesOf(*ClusterSettings().Find(key), sources).front();
  int64_t value = 0;
  if (!absl::SimpleAtoi(in_effect.value.value_or(""), &value)) return std::nullopt;
  return value;
}

// Returns the value in effect on a broker; nullopt if that depends on a file that is unknown.
std::optional<int64_t> ValueOn(BrokerId id, const char* key, SettingSources sources,
                               const BrokerAnswers& brokers) {
  const auto answer = brokers.find(id);
  const bool knows_file = answer != brokers.end() && answer->second.ok() &&
                          answer->second->broker_id() == id.value() &&
                          !answer->second->settings().empty();
  if (knows_file) sources.file = GivenSettings(answer->second->settings());
  if (!knows_file && !sources.broker.contains(key) && !sources.cluster.contains(key))
    return std::nullopt;
  return ValueOf(key, sources);
}

SettingSources StoredFor(const MetadataImage& image, BrokerId id) {
  return {.broker = image.ConfigsOf(id), .cluster = image.ClusterConfigs()};
}

bool UsesFile(const SettingSources& sources) {
  return !sources.broker.contains(kOffsetsRetention) &&
         !sources.cluster.contains(kOffsetsRetention);
}

}  // namespace

bool MayChangeOffsetsRetention(const v1::AlterConfigsRequest& request) {
  return request.resets_others() || request.set().contains(kOffsetsRetention) ||
         std::ranges::count(request.unset(), std::string(kOffsetsRetention)) > 0;
}

std::string DescribeDeletedOffsets(const MetadataImage& image, const BrokerAnswers& brokers,
                                   const std::string& name, const ConfigMap& after) {
  if (image.FindTopic(kConsumerOffsetsTopic) == nullptr) return "";
  for (const auto& [id, broker] : image.brokers()) {
    if (!name.empty() && name != absl::StrCat(id.value())) continue;
    const SettingSources stored = StoredFor(image, id);
    SettingSources changed = stored;
    (name.empty() ? changed.cluster : changed.broker) = after;
    if (UsesFile(stored) && UsesFile(changed)) continue;
    const auto old_minutes = ValueOn(id, kOffsetsRetention, stored, brokers);
    const auto new_minutes = ValueOn(id, kOffsetsRetention, changed, brokers);
    if (!old_minutes || !new_minutes) {
      return absl::StrCat("Broker ", id.value(),
                          " may delete committed offsets earlier. It has not answered, so the "
                          "value in its file is unknown (",
                          kOffsetsRetention, ")");
    }
    if (*new_minutes >= *old_minutes) continue;
    return absl::StrCat("The brokers would delete committed offsets that no group has used for ",
                        DurationWithUnit(*new_minutes * 60'000), " (", kOffsetsRetention, ")");
  }
  return "";
}

std::vector<v1::HealthFinding> FindUnequalExpiry(const MetadataImage& image,
                                                 const BrokerAnswers& brokers) {
  std::vector<v1::HealthFinding> findings;
  for (const auto& [key, state] : kExpirySettings) {
    std::set<int64_t> values;
    std::vector<int32_t> with_own_value;
    for (const auto& [id, broker] : image.brokers()) {
      const SettingSources stored = StoredFor(image, id);
      if (const auto value = ValueOn(id, key, stored, brokers)) values.insert(*value);
      if (stored.broker.contains(key)) with_own_value.push_back(id.value());
    }
    if (values.empty()) continue;
    const bool is_kept_by_new_broker =
        *values.rbegin() <= ValueOf(key, {.cluster = image.ClusterConfigs()});
    if (values.size() == 1 && with_own_value.empty() && is_kept_by_new_broker) continue;
    v1::HealthFinding& finding = findings.emplace_back();
    finding.set_problem(v1::HEALTH_PROBLEM_SETTING_NOT_MET);
    finding.set_what(absl::StrCat(state, " can expire earlier after brokers are added or removed"));
    finding.set_next_step(
        absl::StrCat("Run 'conclave config set ", key, "=", *values.rbegin(), "'"));
    if (with_own_value.empty()) {
      finding.set_cause(absl::StrCat("only the files of brokers set ", key,
                                     ", so another broker can have a shorter value"));
    } else {
      finding.set_cause(absl::StrCat("these brokers have their own value of ", key, ": ",
                                     absl::StrJoin(with_own_value, ", ")));
      absl::StrAppend(finding.mutable_next_step(), ", and then 'conclave config unset --broker ID ",
                      key, "' for each of them");
    }
    finding.set_lasts(true);
    finding.set_is_warning(true);
  }
  return findings;
}

}  // namespace conclave::controller
