#ifndef CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_PATTERN_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_PATTERN_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace re2 {
class RE2;
}  // namespace re2

namespace conclave::tools {

// A regular expression for topic names, such as "orders-.*". The syntax is that of RE2, which
// matches in linear time whatever the expression is.
class TopicPattern {
 public:
  // Returns INVALID_REQUEST if the expression is malformed.
  static absl::StatusOr<TopicPattern> Parse(const std::string& text);

  const std::string& text() const { return text_; }
  // Returns true if the whole name matches. Internal topics, such as __consumer_offsets, never
  // match.
  bool Matches(const std::string& topic) const;

 private:
  TopicPattern(std::string text, std::shared_ptr<const re2::RE2> expression);

  std::string text_;
  std::shared_ptr<const re2::RE2> expression_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_TOPIC_PATTERN_H_
