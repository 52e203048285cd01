#include "broker/server/groups/client_names.h"

#include <string_view>

#include "absl/strings/str_replace.h"
#include "broker/group/names.h"
#include "common/bytes/utf8.h"

namespace conclave::broker {
namespace {

std::string ToGroupName(std::string_view bytes) {
  std::string name = ToValidUtf8(bytes.substr(0, group::kMaxNameBytes));
  while (name.size() > group::kMaxNameBytes || !IsValidUtf8(name)) name.pop_back();
  return name;
}

}  // namespace

std::string ClientIdOf(const RequestContext& context) { return ToGroupName(context.client_id); }

std::string ClientHostOf(const RequestContext& context) {
  std::string_view address = context.peer;
  // gRPC writes "ipv4:10.0.0.7:5000" and "ipv6:%5B::1%5D:5000".
  if (address.starts_with("ipv4:") || address.starts_with("ipv6:")) address.remove_prefix(5);
  const std::string host(address.substr(0, address.rfind(':')));
  return ToGroupName(absl::StrReplaceAll(host, {{"[", ""}, {"]", ""}, {"%5B", ""}, {"%5D", ""}}));
}

}  // namespace conclave::broker
