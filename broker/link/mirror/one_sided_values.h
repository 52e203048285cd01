#ifndef CONCLAVE_BROKER_LINK_MIRROR_ONE_SIDED_VALUES_H_
#define CONCLAVE_BROKER_LINK_MIRROR_ONE_SIDED_VALUES_H_
#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::link {

// Remembers the values of a compacted partition that only the mirror or only the source has.
// Compaction explains such a value only if a later record has the same key. Not thread-safe.
class OneSidedValues {
 public:
  // After a promotion, new records in this cluster replace values, so those may be missing here.
  explicit OneSidedValues(bool is_promoted) : is_promoted_(is_promoted) {}

  bool empty() const { return values_.empty(); }

  // Reports a record of either side. Call it in the order of the offsets.
  void Supersede(size_t key_hash) { values_.erase(key_hash); }
  // Returns an error if the values would need more than about 130 MB.
  absl::Status Add(size_t key_hash, Offset offset, bool is_in_mirror) {
    if (is_in_mirror || !is_promoted_) values_[key_hash] = {offset, is_in_mirror};
    if (values_.size() <= 2'000'000) return absl::OkStatus();
    return MakeError(
        v1::NOT_READY,
        "only one side has compacted millions of keys; try again when the other side has done so");
  }

  // These methods need at least one value.
  Offset first_offset() const { return First().first; }
  std::string DescribeFirst() const {
    const auto [offset, is_in_mirror] = First();
    return absl::StrCat("only the ", is_in_mirror ? "copy" : "source", " has the value at offset ",
                        offset.value(), ", and no later record replaces it",
                        is_in_mirror ? ". The source may have deleted its key" : "",
                        is_promoted_ ? ". To remove the value, produce a tombstone for its key"
                                     : ". Delete the topic here to copy it again");
  }

 private:
  std::pair<Offset, bool> First() const {
    return std::ranges::min_element(values_, {}, &decltype(values_)::value_type::second)->second;
  }

  bool is_promoted_;
  std::map<size_t, std::pair<Offset, bool>> values_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_ONE_SIDED_VALUES_H_
