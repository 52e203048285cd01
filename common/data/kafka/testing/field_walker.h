#ifndef CONCLAVE_COMMON_DATA_KAFKA_TESTING_FIELD_WALKER_H_
#define CONCLAVE_COMMON_DATA_KAFKA_TESTING_FIELD_WALKER_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/types/uuid.h"

namespace conclave::kafka {

// Visits the fields of any message, and lets a subclass look at their values or change them. Pass
// it to ForEachField() of the generated testing/reflection.h.
//
// The path of a field is like "topics.name". Its place also has the indexes: "topics[1].name".
class FieldWalker {
 public:
  // The walker visits all fields.
  FieldWalker() = default;
  // The walker visits only the fields with these paths.
  explicit FieldWalker(std::set<std::string> paths) : paths_(std::move(paths)) {}
  virtual ~FieldWalker() = default;

  template <typename T>
  void operator()(const char* name, T& field) {
    const size_t path_size = path_.size();
    const size_t place_size = place_.size();
    if (Enter(name)) Visit(field);
    path_.resize(path_size);
    place_.resize(place_size);
  }

 protected:
  // Gets integers, booleans, error codes, and the bits of floating-point numbers.
  virtual void OnNumber(int64_t&) {}
  // Gets strings, bytes, records and ids.
  virtual void OnBytes(std::string&) {}
  // These two are called before the walker visits the contents of an array or a nullable field.
  virtual void OnLength(size_t&, bool /*has_structs*/) {}
  virtual void OnPresence(bool&) {}

  const std::string& path() const { return path_; }
  const std::string& place() const { return place_; }

 private:
  bool Enter(const char* name) {
    path_.append(path_.empty() ? "" : ".").append(name);
    place_.append(place_.empty() ? "" : ".").append(name);
    return !paths_ || paths_->contains(path_);
  }

  void Visit(std::string& text) { OnBytes(text); }

  void Visit(double& value) {
    int64_t bits = std::bit_cast<int64_t>(value);
    OnNumber(bits);
    value = std::bit_cast<double>(bits);
  }

  void Visit(Buffer& records) {
    std::string bytes = records.ToString();
    OnBytes(bytes);
    records = Buffer(std::move(bytes));
  }

  template <typename Tag>
  void Visit(Uuid<Tag>& id) {
    std::string bytes = id.ToBytes();
    OnBytes(bytes);
    bytes.resize(16);
    id = *Uuid<Tag>::FromBytes(bytes);
  }

  template <typename T>
  void Visit(std::optional<T>& field) {
    bool present = field.has_value();
    OnPresence(present);
    if (!present) return field.reset();
    Visit(field ? *field : field.emplace());
  }

  template <typename T>
  void Visit(std::vector<T>& array) {
    size_t length = array.size();
    OnLength(length, std::is_aggregate_v<T>);
    if (length != array.size()) std::vector<T>(length).swap(array);
    const size_t place_size = place_.size();
    for (size_t i = 0; i < length; ++i) {
      place_.append("[").append(std::to_string(i)).append("]");
      Visit(array[i]);
      place_.resize(place_size);
    }
  }

  template <typename T>
  void Visit(T& value) {
    if constexpr (std::is_class_v<T>) {
      ForEachField(value, *this);
    } else {
      int64_t number = static_cast<int64_t>(value);
      OnNumber(number);
      value = static_cast<T>(number);
    }
  }

  const std::optional<std::set<std::string>> paths_;
  std::string path_;
  std::string place_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_TESTING_FIELD_WALKER_H_
