#include "tools/cli/queue/queue_settings.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/config/units.h"

namespace conclave::tools {

QueueSettings SafeQueueSettings(const std::string& queue, QueueSettings given,
                                const QueueSettings& stored) {
  given.insert(stored.begin(), stored.end());
  given.insert({{"share.auto.offset.reset", "earliest"},
                {"share.isolation.level", "read_committed"},
                {"share.delivery.count.limit", "10"},
                {"share.retry.backoff.ms", "1000"}});
  if (given[kDeadLetterTopic].empty()) given[kDeadLetterTopic] = DefaultDeadLetterTopic(queue);
  return given;
}

std::string DescribeRetries(const QueueSettings& settings) {
  const ShareGroupConfig config = ResolveShareGroupConfig(settings);
  const auto delay = [&](int failures) {
    return DurationWithUnit(
        Backoff(config.retry_delay, config.max_retry_delay).After(failures).milliseconds());
  };
  std::string text = absl::StrCat("A job gets ", config.delivery_limit, " attempt");
  if (config.delivery_limit > 1) {
    text += config.retry_delay == Duration()
                ? "s without a delay"
                : absl::StrCat("s, with delays from ", delay(1), " to ",
                               delay(config.delivery_limit - 1));
  }
  return text +
         (config.dead_letter_topic.empty()
              ? ". Then it is DISCARDED; 'conclave queue create' adds a topic for dead letters."
              : ". Then it becomes a dead letter in topic " + config.dead_letter_topic + ".");
}

}  // namespace conclave::tools
