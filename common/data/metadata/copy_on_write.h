#ifndef CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_H_
#define CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_H_

#include <memory>
#include <utility>

namespace conclave {

// A value whose copies share their memory until one of them is changed. Different threads may use
// different copies, but one copy is not thread-safe.
template <class T>
class CopyOnWrite {
 public:
  CopyOnWrite() : value_(std::make_shared<T>()) {}
  explicit CopyOnWrite(T value) : value_(std::make_shared<T>(std::move(value))) {}

  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }

  // Returns the value for a change, and copies it first if it is shared. Earlier references to the
  // value become invalid.
  T& Edit() {
    const bool is_shared = value_.use_count() > 1;
    // use_count() does not synchronize with a thread that has just released its copy. Destroying
    // `before` decrements the reference count, which provides that synchronization.
    const std::shared_ptr<T> before = value_;
    if (is_shared) value_ = std::make_shared<T>(*before);
    return *value_;
  }

  friend bool operator==(const CopyOnWrite& a, const CopyOnWrite& b) {
    return a.value_ == b.value_ || *a == *b;
  }

 private:
  std::shared_ptr<T> value_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_H_
