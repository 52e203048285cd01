#include "common/data/config/listener.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr size_t kMaxListenerNameLength = 64;
constexpr char kListenersForm[] =
    "NAME=grpc://HOST:PORT or NAME=kafka://HOST:PORT, such as outside=kafka://0.0.0.0:9094";
constexpr char kAdvertisedForm[] = "NAME=HOST:PORT, such as outside=broker-1.example.com:9094";

struct NamedEntry {
  std::string name;
  std::string value;
};

absl::Status InvalidEntry(const char* key, std::string_view entry, std::string_view why) {
  return MakeError(v1::INVALID_CONFIG, key, ": \"", std::string(entry),
                   "\" is invalid: ", std::string(why));
}

// Splits "a=x, b=y". `form` describes a correct entry.
absl::StatusOr<std::vector<NamedEntry>> SplitEntries(const char* key, std::string_view text,
                                                     const char* form) {
  std::vector<NamedEntry> entries;
  const std::string copy(text);
  for (const absl::string_view part : absl::StrSplit(copy, ',', absl::SkipWhitespace())) {
    const std::string entry(absl::StripAsciiWhitespace(part));
    const size_t equals = entry.find('=');
    if (equals == std::string::npos) {
      return InvalidEntry(key, entry,
                          absl::StrCat("write ", form,
                                       ". For one Kafka listener, use the settings kafka.listener "
                                       "and kafka.advertised.listener instead"));
    }
    NamedEntry named{std::string(absl::StripAsciiWhitespace(entry.substr(0, equals))),
                     std::string(absl::StripAsciiWhitespace(entry.substr(equals + 1)))};
    if (const absl::Status valid = CheckListenerName(named.name); !valid.ok()) {
      return InvalidEntry(key, entry, std::string(valid.message()));
    }
    if (std::ranges::count(entries, named.name, &NamedEntry::name) > 0) {
      return InvalidEntry(key, entry, "an earlier entry has the same name");
    }
    entries.push_back(std::move(named));
  }
  return entries;
}

absl::StatusOr<Endpoint> EndpointOfEntry(const char* key, const NamedEntry& entry,
                                         std::string_view address) {
  auto endpoint = ParseEndpoint(address);
  if (endpoint.ok()) return endpoint;
  return InvalidEntry(key, entry.name + "=" + entry.value,
                      std::string(endpoint.status().message()));
}

absl::StatusOr<ListenerConfig> ListenerOfEntry(const NamedEntry& entry) {
  for (const ListenerProtocol protocol : {ListenerProtocol::kGrpc, ListenerProtocol::kKafka}) {
    const std::string scheme = absl::StrCat(ProtocolName(protocol), "://");
    if (!entry.value.starts_with(scheme)) continue;
    ASSIGN_OR_RETURN(Endpoint address,
                     EndpointOfEntry("listeners", entry, entry.value.substr(scheme.size())));
    return ListenerConfig{entry.name, protocol, std::move(address)};
  }
  return InvalidEntry("listeners", entry.name + "=" + entry.value,
                      absl::StrCat("write ", kListenersForm));
}

}  // namespace

const char* ProtocolName(ListenerProtocol protocol) {
  return protocol == ListenerProtocol::kKafka ? "kafka" : "grpc";
}

absl::Status CheckListenerName(std::string_view name) {
  if (!name.empty() && name.size() <= kMaxListenerNameLength &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string_view::npos) {
    return absl::OkStatus();
  }
  return MakeError(v1::INVALID_CONFIG, "the name of a listener must have 1 to ",
                   kMaxListenerNameLength, " lower-case letters, digits, \"-\" and \"_\"");
}

absl::StatusOr<std::vector<ListenerConfig>> ParseListeners(std::string_view listeners,
                                                           std::string_view advertised) {
  std::vector<ListenerConfig> parsed;
  ASSIGN_OR_RETURN(const auto entries, SplitEntries("listeners", listeners, kListenersForm));
  for (const NamedEntry& entry : entries) {
    ASSIGN_OR_RETURN(ListenerConfig listener, ListenerOfEntry(entry));
    parsed.push_back(std::move(listener));
  }
  constexpr char kKey[] = "advertised.listeners";
  ASSIGN_OR_RETURN(const auto addresses, SplitEntries(kKey, advertised, kAdvertisedForm));
  for (const NamedEntry& entry : addresses) {
    const auto listener = std::ranges::find(parsed, entry.name, &ListenerConfig::name);
    if (listener == parsed.end()) {
      return InvalidEntry(
          kKey, entry.name + "=" + entry.value,
          "the setting listeners has no listener with this name. The settings listener and "
          "kafka.listener have advertised.listener and kafka.advertised.listener");
    }
    ASSIGN_OR_RETURN(listener->advertised, EndpointOfEntry(kKey, entry, entry.value));
  }
  return parsed;
}

}  // namespace conclave
