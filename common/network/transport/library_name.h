#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_LIBRARY_NAME_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_LIBRARY_NAME_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace conclave {

// The name and the version that a client reports for its library, such as "librdkafka/2.3.0". It
// has a fixed size, so that each request can copy it without an allocation.
class LibraryName {
 public:
  static constexpr size_t kMaxBytes = 63;

  LibraryName() = default;
  // Keeps the text up to the first space or the first character that is not printable ASCII. For
  // the header "user-agent", this is the outermost library.
  explicit LibraryName(std::string_view text) {
    for (const char c : text.substr(0, kMaxBytes)) {
      if (c <= ' ' || c > '~') break;
      bytes_[size_++] = c;
    }
  }

  std::string_view text() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, kMaxBytes> bytes_ = {};
  uint8_t size_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_LIBRARY_NAME_H_
