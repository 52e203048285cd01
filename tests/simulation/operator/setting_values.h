#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_SETTING_VALUES_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_SETTING_VALUES_H_

#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/data/config/setting.h"

namespace conclave::operator_sim {

// Returns the values that the operator tries for a setting. They come from its definition, and
// include its limits. The result is empty for a text whose form this function does not know.
std::vector<std::string> ValuesToTry(const SettingDefinition& definition);

// Draws a setting of the schema. In two of three cases, it is one that decides where records are
// kept, or for how long.
const SettingDefinition& DrawSetting(const SettingsSchema& schema, Random& random);

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_SETTING_VALUES_H_
