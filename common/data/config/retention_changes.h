#ifndef CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_
#define CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_

#include <map>
#include <string>

namespace conclave {

// Compares two sets of stored settings of one topic. Returns the settings by which `next` would
// remove records that `current` keeps, each with its value in `current`, even if that is the
// default. After these values are set in `next`, the result is empty.
std::map<std::string, std::string> SettingsToKeepRecords(
    const std::map<std::string, std::string>& current,
    const std::map<std::string, std::string>& next);

// Returns a sentence for operators that says how `next` would remove records that `current` keeps;
// empty if it would not.
std::string DescribeAddedDeletion(const std::map<std::string, std::string>& current,
                                  const std::map<std::string, std::string>& next);

// Does the same for two sets of stored settings of one group, and the records that have failed in
// it.
std::string DescribeAddedDeletionOfGroup(const std::map<std::string, std::string>& current,
                                         const std::map<std::string, std::string>& next);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_
