#ifndef CONCLAVE_COMMON_DATA_CONFIG_SETTINGS_FILE_H_
#define CONCLAVE_COMMON_DATA_CONFIG_SETTINGS_FILE_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/config/setting.h"

namespace conclave {

// Adds the settings of a TOML text to `settings`. `a.b.c = 1`, `[a.b] c = 1` and `"a.b.c" = 1` mean
// the same. A list of endpoints may be an array of strings. Relative paths start at the directory
// of `file_name`. Returns the first error as INVALID_CONFIG, with `file_name`, the line, the key
// and the allowed values.
absl::Status ReadSettingsText(std::string_view text, const std::string& file_name,
                              Settings& settings);

// Adds the values of `--set key=value` arguments in order. They replace values that are already
// set.
absl::Status ReadSettingOverrides(const std::vector<std::string>& overrides, Settings& settings);

// Adds the values of the variables that begin with CONCLAVE_SET_, and ignores all others. Each item
// of `environment` is NAME=VALUE. CONCLAVE_SET_DATA_DIR sets data.dir. An empty value sets nothing.
absl::Status ReadSettingVariables(const std::vector<std::string>& environment, Settings& settings);

// Returns the variables of this process, each as NAME=VALUE.
std::vector<std::string> ProcessEnvironment();

// Loads the settings of a server from the file at `path` (empty: no file), then from `environment`,
// and then from the overrides. The result has a value for every required setting. `schema` must
// outlive the result.
absl::StatusOr<Settings> LoadSettings(const SettingsSchema& schema, const std::string& path,
                                      const std::vector<std::string>& overrides,
                                      const std::vector<std::string>& environment = {});

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_SETTINGS_FILE_H_
