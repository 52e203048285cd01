#ifndef CONCLAVE_COMMON_DATA_METADATA_OFFSETS_TOPIC_H_
#define CONCLAVE_COMMON_DATA_METADATA_OFFSETS_TOPIC_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace conclave {

// The topic that stores the committed offsets and the members of all consumer groups.
inline constexpr char kConsumerOffsetsTopic[] = "__consumer_offsets";
// The topic that stores the state of all transactional ids.
inline constexpr char kTransactionStateTopic[] = "__transaction_state";
inline constexpr const char* kInternalTopics[] = {kConsumerOffsetsTopic, kTransactionStateTopic};

// Returns the settings that `topic` must have, with their values. The result is empty for all
// topics except the internal ones. Other values could make the cluster lose committed offsets:
// retention would delete old offsets that are still valid, and an unclean leader election could
// lose new ones. Without compaction, the topic would grow with every commit.
const std::map<std::string, std::string>& RequiredTopicConfigs(std::string_view topic);

// Returns the settings in effect: `configs`, with the required values replacing all others. Earlier
// releases accepted other values, which may still be stored.
std::map<std::string, std::string> WithRequiredTopicConfigs(
    std::string_view topic, const std::map<std::string, std::string>& configs);

// Checks a change of a topic's settings. Returns INVALID_CONFIG if a required setting gets another
// value, or if it is removed and its default is another value.
absl::Status CheckRequiredTopicConfigs(std::string_view topic,
                                       const std::map<std::string, std::string>& before,
                                       const std::map<std::string, std::string>& after);

// Returns those of the cluster's defaults for topics that also apply to internal topics: only
// flush.policy=quorum does.
std::map<std::string, std::string> DefaultsOfInternalTopics(
    const std::map<std::string, std::string>& defaults);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_OFFSETS_TOPIC_H_
