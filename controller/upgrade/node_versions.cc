#include "controller/upgrade/node_versions.h"

#include "absl/strings/str_cat.h"

namespace conclave::controller {
namespace {

void TakeAnswer(const v1::NodeVersion& answer, NodeVersion& node) {
  node.has_answered = true;
  node.release = Release::FromProto(answer.release());
  node.stored_level = answer.stored_level();
  node.problem = answer.problem();
}

}  // namespace

std::vector<NodeVersion> ListNodeVersions(const MetadataImage& image,
                                          const v1::DescribeQuorumResponse& quorum,
                                          const BrokerAnswers& brokers,
                                          const ControllerAnswers& controllers) {
  std::vector<NodeVersion> nodes;
  for (const v1::QuorumMember& voter : quorum.voters()) {
    nodes.push_back({absl::StrCat("controller ", voter.node_id())});
    const auto answer = controllers.find(voter.endpoint());
    if (answer != controllers.end() && answer->second.ok() &&
        answer->second->node_id() == voter.node_id())
      TakeAnswer(answer->second->version(), nodes.back());
  }
  for (const auto& [id, broker] : image.brokers()) {
    nodes.push_back({absl::StrCat("broker ", id.value())});
    const auto answer = brokers.find(id);
    if (answer != brokers.end() && answer->second.ok() && answer->second->broker_id() == id.value())
      TakeAnswer(answer->second->version(), nodes.back());
    // Another process may have registered since the answer, or may not have registered yet.
    if (nodes.back().release != broker.release) nodes.back().has_answered = false;
    nodes.back().release = broker.release;
  }
  return nodes;
}

}  // namespace conclave::controller
