#ifndef CONCLAVE_COMMON_DATA_METADATA_LINK_STATE_H_
#define CONCLAVE_COMMON_DATA_METADATA_LINK_STATE_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/acl_set.h"
#include "common/data/metadata/comparable.h"
#include "common/data/metadata/copy_on_write.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// What the metadata says about the links of the cluster, and about the topics that they copy
// (docs/decisions/0081-links.md). Copies are cheap, and follow the rules of CopyOnWrite. Returned
// pointers and references are valid until the next change.
class LinkState {
 public:
  bool empty() const { return links_->empty(); }
  // Returns the links in the order of their ids.
  std::vector<const v1::LinkRecord*> All() const;
  // These functions return nullptr if there is no such link.
  const v1::LinkRecord* Find(uint64_t id) const;
  const v1::LinkRecord* Find(const std::string& name) const;
  // Returns RESOURCE_NOT_FOUND if there is no such link.
  absl::StatusOr<const v1::LinkRecord*> Get(const std::string& name) const;

  // Returns the topics that a link copies or has promoted.
  std::vector<TopicId> TopicsOf(uint64_t link) const;
  // Returns the mirroring state of a topic; nullptr unless a cluster link mirrors the topic or has
  // promoted it.
  const v1::LinkedTopicRecord* FindTopic(TopicId topic) const;
  // Returns the id of the link that copies the topic; 0 if producers may write to the topic.
  uint64_t CopyingLinkOf(TopicId topic) const;
  // Returns LinkedTopicError() if a link copies the topic.
  absl::Status CheckNotLinked(TopicId topic, const std::string& name) const;
  // Returns the mirroring state of a partition. Returns an empty record, whose version is 0, if
  // nothing is stored for the partition.
  const v1::LinkedPartitionRecord& CopyOf(const PartitionId& id) const;
  // Returns the record with the last rewind of a partition, even if its link has been deleted.
  // Returns a record without a rewind if there was none.
  const v1::LinkedPartitionRecord& LastRewoundCopyOf(const PartitionId& id) const;
  // Returns true if a planned promotion has found this transaction committed at its source.
  bool HasSourceCommit(uint64_t digest) const;
  // Returns the ACLs that a link has created. The link must exist.
  const AclSet& AclsOf(uint64_t link) const { return *links_->at(link).acls; }
  // Returns true if a link has copied the ACL. An operator may have removed it since; see
  // v1::CopiedAclRecord.
  bool WasCopied(const v1::Acl& acl) const;

  // Returns the records from which a replay builds this state.
  std::vector<v1::MetadataRecord> ToRecords() const;

  void SetLink(const v1::LinkRecord& record);
  // Stores the link state of a topic. If the topic belonged to a different link, the stored states
  // of its partitions are cleared.
  void SetTopic(TopicId topic, const v1::LinkedTopicRecord& record);
  void SetPartition(const PartitionId& id, const v1::LinkedPartitionRecord& record);
  void ForgetTopic(TopicId topic);
  // Keeps the rewinds of a topic that is about to leave its link. Open transactions and committed
  // offsets may not have followed them yet.
  void KeepRewinds(TopicId topic);
  void ForgetKeptRewinds(TopicId topic);
  void AddAcl(uint64_t link, const v1::Acl& acl) { links_.Edit().at(link).acls.Edit().Add(acl); }
  void ForgetAcl(const v1::Acl& acl);

  friend bool operator==(const LinkState&, const LinkState&) = default;

 private:
  struct Link {
    Comparable<v1::LinkRecord> record;
    CopyOnWrite<AclSet> acls;
    friend bool operator==(const Link&, const Link&) = default;
  };
  struct LinkedTopic {
    Comparable<v1::LinkedTopicRecord> record;
    std::map<PartitionIndex, Comparable<v1::LinkedPartitionRecord>> partitions;
    friend bool operator==(const LinkedTopic&, const LinkedTopic&) = default;
  };

  CopyOnWrite<std::map<uint64_t, Link>> links_;
  CopyOnWrite<std::map<TopicId, CopyOnWrite<LinkedTopic>>> topics_;
  CopyOnWrite<std::map<PartitionId, Comparable<v1::LinkedPartitionRecord>>> kept_rewinds_;
};

// Returns the POLICY_VIOLATION for a client that tries to change a topic which a link copies.
absl::Status LinkedTopicError(const std::string& topic, const std::string& link);

// Returns true if mirroring has stopped in this state, and needs an operator to continue.
bool IsStopped(v1::CopyState state);

// Identifies a transaction in LinkRecord.source_commits, so the calculation must never change.
uint64_t CommitDigest(const std::string& transactional_id, int64_t producer_id, int64_t epoch);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_LINK_STATE_H_
