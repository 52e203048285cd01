#include "controller/core/base/unknown_topic.h"

#include "absl/strings/escaping.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::controller {

absl::Status UnknownTopic(const std::string& name) {
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic '",
                   absl::CHexEscape(name.substr(0, kMaxTopicNameLength)),
                   "' does not exist; see 'conclave topic list'");
}

}  // namespace conclave::controller
