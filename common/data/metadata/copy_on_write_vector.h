#ifndef CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_VECTOR_H_
#define CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_VECTOR_H_

#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

#include "common/data/metadata/copy_on_write.h"

namespace conclave {

// A sequence whose copies share all elements that neither of them has changed. A copy costs one
// pointer for each chunk of 32 elements. The first change of an element then copies that element
// and the pointers of its chunk. The rules of CopyOnWrite for threads and references apply.
template <class T>
class CopyOnWriteVector {
 public:
  struct const_iterator {
    using iterator_category = std::forward_iterator_tag;
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    using pointer = const T*;
    using reference = const T&;

    const T& operator*() const { return (*vector)[index]; }
    const T* operator->() const { return &**this; }
    const_iterator& operator++() {
      ++index;
      return *this;
    }
    const_iterator operator++(int) { return {vector, index++}; }
    friend bool operator==(const const_iterator&, const const_iterator&) = default;

    const CopyOnWriteVector* vector = nullptr;
    size_t index = 0;
  };

  bool empty() const { return chunks_.empty(); }
  size_t size() const {
    return empty() ? 0 : (chunks_.size() - 1) * kChunkSize + chunks_.back()->size();
  }
  const_iterator begin() const { return {this, 0}; }
  const_iterator end() const { return {this, size()}; }

  // These methods end the process if the requested element does not exist.
  const T& operator[](size_t index) const {
    return *chunks_.at(index / kChunkSize)->at(index % kChunkSize);
  }
  const T& front() const { return (*this)[0]; }
  const T& back() const { return (*this)[size() - 1]; }
  T& Edit(size_t index) {
    return chunks_.at(index / kChunkSize).Edit().at(index % kChunkSize).Edit();
  }

  void push_back(T value) {
    if (size() % kChunkSize == 0) chunks_.emplace_back();
    chunks_.back().Edit().emplace_back(std::move(value));
  }
  // The sequence must not be empty.
  void pop_back() {
    chunks_.back().Edit().pop_back();
    if (chunks_.back()->empty()) chunks_.pop_back();
  }

  friend bool operator==(const CopyOnWriteVector&, const CopyOnWriteVector&) = default;

 private:
  static constexpr size_t kChunkSize = 32;

  // No chunk is empty, and all chunks before the last one are full.
  std::vector<CopyOnWrite<std::vector<CopyOnWrite<T>>>> chunks_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_COPY_ON_WRITE_VECTOR_H_
