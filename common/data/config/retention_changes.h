#ifndef CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_
#define CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_

#include <map>
#include <string>

namespace conclave {

// Each command or advice that gives up records after a failure shows this warning. A cluster does
// not know which links read from it, and a link cannot distinguish a loss from a deletion.
inline constexpr char kLinksFollowDeletions[] =
    "If a link copies this cluster, the records that you give up here are also deleted from its "
    "copy, which may be the last one. To keep them, first run 'conclave link pause' on the other "
    "cluster, and save them there with 'conclave consume'";

// Finds the topic settings whose change from `current` to `next` would delete more records. Returns
// these settings with their current values, including defaults. Putting the result into `next`
// prevents the deletion.
std::map<std::string, std::string> SettingsToKeepRecords(
    const std::map<std::string, std::string>& current,
    const std::map<std::string, std::string>& next);

// Returns a sentence for operators that says how `next` would remove records that `current` keeps;
// empty if it would not.
std::string DescribeAddedDeletion(const std::map<std::string, std::string>& current,
                                  const std::map<std::string, std::string>& next);

// Compares two sets of settings of a share group. Returns a warning for operators if `next` would
// discard failed records that `current` keeps as dead letters; otherwise an empty text.
std::string DescribeAddedDeletionOfGroup(const std::map<std::string, std::string>& current,
                                         const std::map<std::string, std::string>& next);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_RETENTION_CHANGES_H_
