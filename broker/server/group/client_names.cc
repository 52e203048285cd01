#include "broker/server/group/client_names.h"

#include <string_view>

#include "broker/group/names.h"
#include "common/base/bytes/utf8.h"
#include "common/data/config/ip_address.h"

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
  return ToGroupName(HostOfPeer(context.peer));
}

}  // namespace conclave::broker
