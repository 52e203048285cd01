#ifndef CONCLAVE_TOOLS_CLI_CONFIG_SETTING_REPORT_H_
#define CONCLAVE_TOOLS_CLI_CONFIG_SETTING_REPORT_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// The settings that 'conclave config' prints, as a table or as JSON.
class SettingReport {
 public:
  explicit SettingReport(const v1::DescribeSettingsResponse& response);
  explicit SettingReport(const v1::DescribeGroupConfigsResponse& response);

  // Removes all settings except `keys` from the report.
  void KeepKeys(const std::vector<std::string>& keys);
  // Filters the report to the topic defaults and the values of broker `id`. Returns false if the
  // report has no value for that broker.
  bool KeepBroker(int32_t id);
  // Keeps the values that are not the built-in default.
  void KeepChanged();

  const std::vector<v1::SettingDescription>& settings() const { return settings_; }
  static std::vector<std::string> Headings();
  // Returns one row for each value. Durations and sizes have units.
  std::vector<std::vector<std::string>> Rows() const;
  // Returns the meaning, the allowed values and the default of each setting.
  std::string Explanations() const;
  Json ToJson() const;

 private:
  template <class Predicate>
  void KeepValues(Predicate keeps);

  std::vector<v1::SettingDescription> settings_;
  std::vector<std::string> silent_nodes_;
  // The keys of the settings from which a Keep function has removed some values.
  std::set<std::string> filtered_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONFIG_SETTING_REPORT_H_
