#ifndef CONCLAVE_COMMON_BASE_TYPES_OWNED_SET_H_
#define CONCLAVE_COMMON_BASE_TYPES_OWNED_SET_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace conclave {

// Owns objects, and finds them by their addresses. It destroys them in insertion order. A plain map
// would use the order of the addresses, which differs between runs, so a simulation could not be
// repeated. Not thread-safe.
template <class T>
class OwnedSet {
 public:
  OwnedSet() = default;
  OwnedSet(const OwnedSet&) = delete;
  OwnedSet& operator=(const OwnedSet&) = delete;
  ~OwnedSet() { Clear(); }

  void Add(std::unique_ptr<T> object) {
    const T* const address = object.get();
    entries_.emplace(address, Entry{++arrivals_, std::move(object)});
  }
  bool Contains(const T* object) const { return entries_.contains(object); }

  // Removes the object, and returns it; nullptr if the set does not have it.
  std::unique_ptr<T> Take(const T* object) {
    const auto node = entries_.extract(object);
    return node ? std::move(node.mapped().object) : nullptr;
  }
  // Removes all objects, and returns them in insertion order.
  std::vector<std::unique_ptr<T>> TakeAll() {
    std::vector<Entry> sorted;
    for (auto& [address, entry] : std::exchange(entries_, {})) sorted.push_back(std::move(entry));
    std::ranges::sort(sorted, {}, &Entry::arrival);
    std::vector<std::unique_ptr<T>> objects;
    for (Entry& entry : sorted) objects.push_back(std::move(entry.object));
    return objects;
  }
  void Clear() {
    for (std::unique_ptr<T>& object : TakeAll()) object.reset();
  }

 private:
  struct Entry {
    uint64_t arrival;
    std::unique_ptr<T> object;
  };

  std::map<const T*, Entry> entries_;
  uint64_t arrivals_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_OWNED_SET_H_
