#ifndef CONCLAVE_COMMON_DATA_METADATA_CONTENTS_H_
#define CONCLAVE_COMMON_DATA_METADATA_CONTENTS_H_

#include <map>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/balance_state.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/copy_on_write.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/purged_topics.h"
#include "common/data/metadata/security_metadata.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

using TopicMap = std::map<TopicId, CopyOnWrite<Topic>>;

// The values of a MetadataImage without its indexes; see the accessors of that class.
//
// A copy shares all topics and partitions with the original, and never sees later changes. Another
// thread can therefore write a snapshot from it. A later change copies the table of pointers once,
// and the topics that it changes.
struct MetadataContents {
  static constexpr size_t kMaxEarlierTerms = 1000;

  ClusterId cluster_id;
  HistoryMark history;
  std::vector<HistoryMark> recovered_from;
  // The last position in each earlier Raft term, the oldest first. This includes terms before a
  // quorum recovery.
  std::vector<HistoryMark> earlier_terms;
  ProducerId next_producer_id;
  std::map<BrokerId, Broker> brokers;
  std::map<std::string, ConfigMap> broker_configs;
  CopyOnWrite<std::map<std::string, ConfigMap>> group_configs;
  CopyOnWrite<TopicMap> topics;
  CopyOnWrite<PurgedTopics> purged_topics;
  SecurityMetadata security;
  CopyOnWrite<BalanceState> balance;
  BucketState bucket;
  LinkState links;
  FeatureLevel feature_level = kFirstLevel;
  FeatureLevel required_level = kFirstLevel;

  // Returns true if this metadata equals the state `seen` or is a later state of the same history.
  // Also returns true if `seen` has no quorum id.
  bool Continues(const HistoryMark& seen) const;
  // Updates the timestamps in `history`, and `earlier_terms`, after a change at `unix_ms`. `before`
  // is the value of `history` before the change.
  void RecordChange(const HistoryMark& before, int64_t unix_ms);

  // Converts the metadata to Protobuf, without its position in the log. Equal contents give equal
  // messages.
  v1::MetadataImageProto ToProto() const;
  // Returns the metadata as a snapshot. Ends the process if the result has a field above the
  // feature level, which is a bug.
  v1::MetadataSnapshot ToSnapshot() const;

  friend bool operator==(const MetadataContents&, const MetadataContents&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_CONTENTS_H_
