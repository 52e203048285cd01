#include "controller/core/recovery/history_check.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::controller {
namespace {

// The stored history of a broker may be a little older than its logs, or lost.
bool KnowsAllTopics(const MetadataImage& image, const v1::RegisterBrokerRequest& request) {
  return std::ranges::all_of(request.topic_ids(), [&](const std::string& bytes) {
    const auto id = TopicId::FromBytes(bytes);
    return id &&
           (image.FindTopicIncludingDeleted(*id) != nullptr || image.purged_topics().Contains(*id));
  });
}

std::string DescribeOrigin(const MetadataImage& image, const HistoryMark& seen) {
  if (seen.quorum == image.history().quorum)
    return "their directories are older copies, which lack changes even if their index is greater "
           "now";
  if (image.recovered_from().empty()) return "they were formatted again";
  return "they were recovered from " + ToString(image.recovered_from().back());
}

}  // namespace

absl::Status CheckBrokerHistory(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request) {
  const HistoryMark seen = HistoryMark::FromProto(request.history());
  const bool is_same_quorum = seen.quorum == image.history().quorum;
  const bool continues = image.contents().Continues(seen);
  if (continues && (is_same_quorum || KnowsAllTopics(image, request))) return absl::OkStatus();
  // Without a recovery, an older state would use leader epochs and producer ids a second time.
  const std::string acceptance =
      is_same_quorum
          ? "run 'conclave quorum recover' without --from-broker, and "
            "then 'conclave quorum accept-history' on the stopped broker"
          : absl::StrCat(
                "stop the broker and run 'conclave quorum "
                "accept-history --data-dir BROKER_DIR --quorum-id=",
                image.history().quorum.ToString(), "' with each of its data directories");
  return MakeError(
      v1::BROKER_FENCED, "the controllers have a different history of the metadata than broker ",
      request.broker_id(), ". The broker has ", ToString(seen),
      continues ? ", and logs of topics that the controllers do not know" : "",
      ". The controllers have ", ToString(image.history()), "; ", DescribeOrigin(image, seen),
      ". The broker stays fenced and keeps all its logs. To keep the broker's metadata, stop "
      "the controllers and run 'conclave quorum recover --from-broker BROKER_DIR --data-dir "
      "CONTROLLER_DIR'. To discard it, ",
      acceptance);
}

absl::Status CheckNotReplaced(const MetadataImage& image, const v1::BrokerHistory& broker) {
  const QuorumId quorum = image.history().quorum;
  if (quorum.IsNone() || std::ranges::count(broker.replaced_quorum_ids(), quorum.ToBytes()) == 0) {
    return absl::OkStatus();
  }
  return MakeError(v1::METADATA_BEHIND, "the controller that answered belongs to quorum ",
                   quorum.ToString(),
                   ", which 'conclave quorum recover' has replaced. Nothing was "
                   "changed. Stop the controllers of that quorum, and start those of "
                   "the recovered one");
}

absl::Status CheckSameHistory(const MetadataImage& image, const v1::BrokerHistory& broker) {
  const HistoryMark seen = HistoryMark::FromProto(broker.history());
  if (image.contents().Continues(seen)) return absl::OkStatus();
  return MakeError(
      v1::METADATA_BEHIND, "the broker has the metadata of ", ToString(seen),
      ", but the controller that answered has another history: ", ToString(image.history()),
      ". Nothing was changed. See 'conclave cluster health'");
}

}  // namespace conclave::controller
