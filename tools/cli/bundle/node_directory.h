#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_NODE_DIRECTORY_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_NODE_DIRECTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/node_name.h"

namespace conclave::tools {

// A discovered broker or controller. Its role and its id may be unknown.
struct KnownNode {
  // Returns the name of the node's directory in the bundle, such as "broker-1". If the id is
  // unknown, the name contains the address.
  std::string Name() const;
  // Returns the label that identifies the node as the receiver of an RPC (see NodeLabel()); empty
  // if its id is unknown.
  std::string Label() const;

  std::string address;
  // `role` and `id` are unknown for a bootstrap address that does not answer. Only the id is
  // unknown for a controller that appears only in a broker's settings.
  std::optional<NodeRole> role = {};
  std::optional<int32_t> id = {};
  // True if the node has answered a request, even with a refusal.
  bool has_answered = false;
};

// Merges what several nodes report about the nodes of a cluster.
class NodeDirectory {
 public:
  // Adds a node, or completes the entry that has the same address. If two sources disagree about
  // the role or the id, the first source wins, unless the node itself has reported another value.
  void Add(const KnownNode& node);

  // Returns the addresses that were added since the last call.
  std::vector<std::string> TakeNewAddresses();

  // Returns each node once: first the controllers and then the brokers, each by id. If a node has
  // several addresses, the result has one at which it has answered.
  std::vector<KnownNode> Nodes() const;

 private:
  std::map<std::string, KnownNode> by_address_;
  std::vector<std::string> new_addresses_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_NODE_DIRECTORY_H_
