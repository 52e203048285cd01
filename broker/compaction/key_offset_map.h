#ifndef CONCLAVE_BROKER_COMPACTION_KEY_OFFSET_MAP_H_
#define CONCLAVE_BROKER_COMPACTION_KEY_OFFSET_MAP_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_set.h"
#include "common/base/types/ids.h"

namespace conclave::compaction {

// Maps keys to the offset of their latest record, in a limited amount of memory. It stores whole
// keys, so that a collision of hash values can never remove a record. Not thread-safe.
class KeyOffsetMap {
 public:
  // `max_bytes` must be less than 2 GiB.
  explicit KeyOffsetMap(size_t max_bytes);
  KeyOffsetMap(const KeyOffsetMap&) = delete;
  KeyOffsetMap& operator=(const KeyOffsetMap&) = delete;

  // Returns false if the key is new and does not fit. The first key always fits, so that compaction
  // makes progress.
  bool Put(std::string_view key, Offset offset);
  std::optional<Offset> Find(std::string_view key) const;

  size_t size() const { return positions_.size(); }
  // Returns the memory in use, in bytes.
  size_t bytes() const { return entries_.size() + TableBytes(); }

 private:
  // Hashes and compares keys. A key is given as its bytes, or as the position of its entry.
  struct Keys {
    using is_transparent = void;
    std::string_view Of(std::string_view key) const { return key; }
    std::string_view Of(uint32_t position) const;
    size_t operator()(auto key) const { return absl::Hash<std::string_view>()(Of(key)); }
    bool operator()(auto a, auto b) const { return Of(a) == Of(b); }

    const std::string* entries = nullptr;
  };

  size_t TableBytes() const { return positions_.capacity() * (sizeof(uint32_t) + 1); }

  const size_t max_bytes_;
  // Each entry consists of the offset (8 bytes), the size of the key (4 bytes), and the key.
  std::string entries_;
  absl::flat_hash_set<uint32_t, Keys, Keys> positions_;
};

}  // namespace conclave::compaction

#endif  // CONCLAVE_BROKER_COMPACTION_KEY_OFFSET_MAP_H_
