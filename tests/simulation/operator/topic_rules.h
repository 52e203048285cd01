#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_TOPIC_RULES_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_TOPIC_RULES_H_

#include <cstdint>

#include "common/data/metadata/topic.h"

namespace conclave::operator_sim {

// Describes which records the settings of a topic allow the cluster to delete. It follows
// docs/configuration.md, and uses none of the server's code for settings.
struct TopicRules {
  static TopicRules Of(const ConfigMap& own, const ConfigMap& cluster);

  // Returns true if records can go that `before` would have kept.
  bool DeletesMoreThan(const TopicRules& before) const;

  // INT64_MAX stands for no limit.
  int64_t retention_ms = INT64_MAX;
  int64_t retention_bytes = INT64_MAX;
  bool compacts = false;
  bool elects_uncleanly = false;
  bool acknowledges_unsynced = false;
  // True if a bucket gets the records of the topic.
  bool uploads = false;
  bool leaves_bucket = false;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_TOPIC_RULES_H_
