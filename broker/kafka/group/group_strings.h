#ifndef CONCLAVE_BROKER_KAFKA_GROUP_GROUP_STRINGS_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_GROUP_STRINGS_H_

#include <optional>
#include <string>

#include "common/base/bytes/utf8.h"

namespace conclave::kafka {

// Native messages have an empty string where Kafka has null. Their strings must be UTF-8, so
// invalid bytes become U+FFFD, as they do in Kafka's broker.

inline std::string NativeString(const std::string& text) { return ToValidUtf8(text); }
inline std::string NativeString(const std::optional<std::string>& text) {
  return text ? ToValidUtf8(*text) : std::string();
}

inline std::optional<std::string> NullIfEmpty(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_GROUP_STRINGS_H_
