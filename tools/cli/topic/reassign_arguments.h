#ifndef CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_ARGUMENTS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_ARGUMENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// The command line of 'topic reassign'.
struct ReassignArguments {
  std::vector<std::string> topics;
  bool all = false;
  std::vector<int32_t> partitions;
  int32_t replicas = 0;
  std::vector<int32_t> to;
  std::vector<int32_t> without;
  // The text of --directory, as BROKER:PATH.
  std::optional<std::string> directory;
  bool cancel = false;
  bool automatic = false;
  // The limit in bytes per second; 0 removes the limit of a running move.
  std::optional<uint64_t> throttle;
  bool validate_only = false;

  // Returns true if an option asks for other brokers or another number of replicas.
  bool ChoosesBrokers() const { return replicas > 0 || !to.empty() || !without.empty(); }
  // Returns what is wrong with the arguments, or an empty text.
  std::string Problem() const;
  // Returns the request for one topic. Call it only if Problem() returns an empty text.
  v1::ReassignPartitionsRequest RequestFor(const std::string& topic, int timeout_seconds) const;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_REASSIGN_ARGUMENTS_H_
