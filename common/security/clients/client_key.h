#ifndef CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_KEY_H_
#define CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_KEY_H_

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>

namespace conclave::security {

// Identifies a client; see v1::ClientDescription. `Text` is std::string or std::string_view.
template <class Text>
struct BasicClientKey {
  Text user = {};
  Text client_id = {};
  Text address = {};
  Text library = {};
  bool is_kafka = false;
  bool is_remainder = false;
  // Keys are ordered by this hash first, so that a search compares the texts only once.
  size_t hash = 0;

  // Returns the key with its hash. Call it after the other fields are set.
  BasicClientKey Hashed() const {
    BasicClientKey key = *this;
    key.hash = 0;
    for (const Text* text : {&user, &client_id, &address, &library})
      key.hash = key.hash * 31 + std::hash<std::string_view>()(*text);
    return key;
  }

  template <class Other>
  BasicClientKey<Other> As() const {
    return {Other(user), Other(client_id), Other(address), Other(library), is_kafka, is_remainder,
            hash};
  }

  auto Fields() const {
    using View = std::string_view;
    return std::tuple(View(user), View(client_id), View(address), View(library), is_kafka,
                      is_remainder);
  }
  template <class Other>
  bool operator<(const BasicClientKey<Other>& other) const {
    return hash != other.hash ? hash < other.hash : Fields() < other.Fields();
  }
};

using ClientKey = BasicClientKey<std::string>;
// A non-owning ClientKey, for lookups without an allocation.
using ClientKeyView = BasicClientKey<std::string_view>;

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_KEY_H_
