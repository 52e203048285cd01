#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_

#include "tools/cli/bundle/collector.h"
#include "tools/cli/bundle/node_directory.h"

// The parts of a bundle. No part may contain secrets or records. This excludes the descriptions of
// groups, because clients such as Kafka Connect put their own data into them.
namespace conclave::tools {

class AdminSession;
class NodeCaller;

// Adds the parts in cluster/, which the active controller answers. `session` must outlive the run.
void AddClusterParts(AdminSession& session, Collector& collector);

// Adds the parts in nodes/NAME/, which only this node answers. They need no quorum. `caller` must
// outlive the run.
void AddNodeParts(const KnownNode& node, NodeCaller& caller, Collector& collector);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_PARTS_H_
