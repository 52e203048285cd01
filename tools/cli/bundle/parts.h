#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_

#include "tools/cli/bundle/collector.h"
#include "tools/cli/bundle/node_directory.h"

// The parts of a bundle. No part may contain secrets or records. This excludes the descriptions of
// groups, because clients such as Kafka Connect put their own data into them.
namespace conclave::tools {

class AdminSession;
class NodeCaller;

// Adds the tasks that collect the bundle's files in cluster/ from the active controller. `session`
// must live until Collector::Run() returns.
void AddClusterParts(AdminSession& session, Collector& collector);

// Adds the tasks that collect the bundle's files in nodes/NAME/ directly from `node`. They need no
// quorum. `caller` must live until Collector::Run() returns.
void AddNodeParts(const KnownNode& node, NodeCaller& caller, Collector& collector);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_
