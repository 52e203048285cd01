#include "tools/cli/bundle/node_directory.h"

#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace conclave::tools {

std::string KnownNode::Name() const {
  const char* kind = role ? RoleName(*role) : "node";
  if (id) return absl::StrCat(kind, "-", *id);
  // A path in the archive has at most 100 bytes, so a long address loses its middle.
  constexpr size_t kMaxAddressBytes = 60;
  std::string place = address;
  if (place.size() > kMaxAddressBytes) {
    place.erase(kMaxAddressBytes / 2, place.size() - kMaxAddressBytes);
  }
  for (char& c : place) {
    if (!absl::ascii_isalnum(static_cast<unsigned char>(c)) && c != '.' && c != '-') c = '_';
  }
  return absl::StrCat(kind, "-at-", place);
}

std::string KnownNode::Label() const {
  return role && id ? absl::StrCat(RoleName(*role), " ", *id) : "";
}

void NodeDirectory::Add(const KnownNode& node) {
  if (node.address.empty()) return;
  const auto [entry, is_new] = by_address_.emplace(node.address, node);
  if (is_new) return new_addresses_.push_back(node.address);
  KnownNode& known = entry->second;
  if (node.id && (node.has_answered || !known.id)) {
    known.role = node.role;
    known.id = node.id;
  }
  if (!known.role) known.role = node.role;
  known.has_answered = known.has_answered || node.has_answered;
}

std::vector<std::string> NodeDirectory::TakeNewAddresses() {
  return std::exchange(new_addresses_, {});
}

std::vector<KnownNode> NodeDirectory::Nodes() const {
  std::map<std::tuple<std::optional<NodeRole>, std::optional<int32_t>, std::string>, KnownNode>
      sorted;
  for (const auto& [address, node] : by_address_) {
    KnownNode& chosen =
        sorted.try_emplace({node.role, node.id, node.id ? "" : address}, node).first->second;
    if (node.has_answered && !chosen.has_answered) chosen = node;
  }
  std::vector<KnownNode> nodes;
  for (const auto& [key, node] : sorted) nodes.push_back(node);
  return nodes;
}

}  // namespace conclave::tools
