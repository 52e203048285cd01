#ifndef CONCLAVE_COMMON_BASE_TYPES_STRONG_INT_H_
#define CONCLAVE_COMMON_BASE_TYPES_STRONG_INT_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <ostream>
#include <string>

namespace conclave {

// An integer with a type of its own. The compiler rejects a Term where a LogIndex is expected.
//
// `Tag` makes the type unique and is never defined. The default value is 0. Two values can be
// compared and subtracted; a plain integer can be added to a value or subtracted from it.
template <typename Tag, typename Rep>
class StrongInt {
 public:
  using rep = Rep;

  constexpr StrongInt() = default;
  constexpr explicit StrongInt(Rep value) : value_(value) {}

  constexpr Rep value() const { return value_; }

  friend constexpr auto operator<=>(StrongInt a, StrongInt b) = default;

  constexpr StrongInt operator+(Rep distance) const { return StrongInt(value_ + distance); }
  constexpr StrongInt operator-(Rep distance) const { return StrongInt(value_ - distance); }
  friend constexpr Rep operator-(StrongInt a, StrongInt b) { return a.value_ - b.value_; }
  constexpr StrongInt& operator+=(Rep distance) {
    value_ += distance;
    return *this;
  }
  constexpr StrongInt& operator++() {
    ++value_;
    return *this;
  }

  // Makes the type usable as a key of absl::flat_hash_map.
  template <typename H>
  friend H AbslHashValue(H state, StrongInt v) {
    return H::combine(std::move(state), v.value_);
  }

 private:
  Rep value_ = 0;
};

template <typename Tag, typename Rep>
std::ostream& operator<<(std::ostream& out, StrongInt<Tag, Rep> v) {
  return out << +v.value();
}

template <typename Tag, typename Rep>
std::string ToString(StrongInt<Tag, Rep> v) {
  return std::to_string(v.value());
}

}  // namespace conclave

template <typename Tag, typename Rep>
struct std::hash<conclave::StrongInt<Tag, Rep>> {
  size_t operator()(conclave::StrongInt<Tag, Rep> v) const noexcept {
    return std::hash<Rep>()(v.value());
  }
};

#endif  // CONCLAVE_COMMON_BASE_TYPES_STRONG_INT_H_
