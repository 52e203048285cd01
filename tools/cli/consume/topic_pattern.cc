#include "tools/cli/consume/topic_pattern.h"

#include <re2/re2.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::tools {

TopicPattern::TopicPattern(std::string text, std::shared_ptr<const re2::RE2> expression)
    : text_(std::move(text)), expression_(std::move(expression)) {}

absl::StatusOr<TopicPattern> TopicPattern::Parse(const std::string& text) {
  auto expression = std::make_shared<const re2::RE2>(text, re2::RE2::Quiet);
  if (!expression->ok()) {
    return MakeError(v1::INVALID_REQUEST,
                     ToValidUtf8(absl::StrCat("\"", text, "\" is not a valid regular expression: ",
                                              expression->error())));
  }
  return TopicPattern(text, std::move(expression));
}

bool TopicPattern::Matches(const std::string& topic) const {
  return !IsInternalTopicName(topic) && re2::RE2::FullMatch(topic, *expression_);
}

}  // namespace conclave::tools
