#ifndef CONCLAVE_COMMON_DATA_LINK_NAME_FILTER_H_
#define CONCLAVE_COMMON_DATA_LINK_NAME_FILTER_H_

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave {

// Decides which topics and groups of a source a link selects. Thread-safe.
class NameFilter {
 public:
  // An invalid pattern matches nothing.
  explicit NameFilter(const v1::LinkSettings& settings);

  // Returns INVALID_REGULAR_EXPRESSION if a pattern is invalid or too large.
  absl::Status Check() const;
  // No link selects the internal topics of Kafka or of Conclave.
  bool SelectsTopic(const std::string& name) const;
  bool SelectsGroup(const std::string& name) const;

 private:
  struct Patterns;

  std::shared_ptr<const Patterns> patterns_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_LINK_NAME_FILTER_H_
