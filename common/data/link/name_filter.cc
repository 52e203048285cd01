#include "common/data/link/name_filter.h"

#include <re2/re2.h>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"

namespace conclave {

struct NameFilter::Patterns {
  explicit Patterns(const v1::LinkSettings& settings)
      : topics(settings.topics(), RE2::Quiet),
        excluded(settings.excluded_topics(), RE2::Quiet),
        groups(settings.groups(), RE2::Quiet) {}

  RE2 topics;
  RE2 excluded;
  RE2 groups;
};

NameFilter::NameFilter(const v1::LinkSettings& settings)
    : patterns_(std::make_shared<Patterns>(settings)) {}

absl::Status NameFilter::Check() const {
  constexpr size_t kMaxPatternBytes = 32 << 10;
  for (const RE2* each : {&patterns_->topics, &patterns_->excluded, &patterns_->groups}) {
    if (each->pattern().size() > kMaxPatternBytes)
      return MakeError(v1::INVALID_REGULAR_EXPRESSION, "a pattern may have at most 32 KiB");
    if (each->ok()) continue;
    return MakeError(v1::INVALID_REGULAR_EXPRESSION, "the pattern '", each->pattern(),
                     "' is not a regular expression: ", ToValidUtf8(each->error()),
                     ". An example is 'orders|billing-.*'");
  }
  return absl::OkStatus();
}

bool NameFilter::SelectsTopic(const std::string& name) const {
  if (IsReservedTopicName(name) || name == "__remote_log_metadata" || name == "__share_group_state")
    return false;
  return (patterns_->topics.pattern().empty() || RE2::FullMatch(name, patterns_->topics)) &&
         !RE2::FullMatch(name, patterns_->excluded);
}

bool NameFilter::SelectsGroup(const std::string& name) const {
  return patterns_->groups.pattern().empty() || RE2::FullMatch(name, patterns_->groups);
}

}  // namespace conclave
