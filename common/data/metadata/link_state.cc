#include "common/data/metadata/link_state.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave {

std::vector<const v1::LinkRecord*> LinkState::All() const {
  std::vector<const v1::LinkRecord*> all;
  for (const auto& [id, link] : *links_) all.push_back(&link.record.message);
  return all;
}

const v1::LinkRecord* LinkState::Find(uint64_t id) const {
  const auto found = links_->find(id);
  return found == links_->end() ? nullptr : &found->second.record.message;
}

const v1::LinkRecord* LinkState::Find(const std::string& name) const {
  for (const auto& [id, link] : *links_) {
    if (link.record.message.name() == name) return &link.record.message;
  }
  return nullptr;
}

absl::StatusOr<const v1::LinkRecord*> LinkState::Get(const std::string& name) const {
  if (const v1::LinkRecord* link = Find(name)) return link;
  return MakeError(v1::RESOURCE_NOT_FOUND, "link \"", name,
                   "\" does not exist; 'conclave link describe' lists all links");
}

std::vector<TopicId> LinkState::TopicsOf(uint64_t link) const {
  std::vector<TopicId> topics;
  for (const auto& [id, topic] : *topics_) {
    if (topic->record.message.link_id() == link) topics.push_back(id);
  }
  return topics;
}

const v1::LinkedTopicRecord* LinkState::FindTopic(TopicId topic) const {
  const auto found = topics_->find(topic);
  return found == topics_->end() ? nullptr : &found->second->record.message;
}

uint64_t LinkState::CopyingLinkOf(TopicId topic) const {
  const v1::LinkedTopicRecord* record = FindTopic(topic);
  return record == nullptr || record->is_promoted() ? 0 : record->link_id();
}

absl::Status LinkState::CheckNotLinked(TopicId topic, const std::string& name) const {
  const v1::LinkRecord* link = Find(CopyingLinkOf(topic));
  return link == nullptr ? absl::OkStatus() : LinkedTopicError(name, link->name());
}

const v1::LinkedPartitionRecord& LinkState::CopyOf(const PartitionId& id) const {
  if (const auto topic = topics_->find(id.topic); topic != topics_->end()) {
    const auto found = topic->second->partitions.find(id.index);
    if (found != topic->second->partitions.end()) return found->second.message;
  }
  return v1::LinkedPartitionRecord::default_instance();
}

const v1::LinkedPartitionRecord& LinkState::LastRewoundCopyOf(const PartitionId& id) const {
  const v1::LinkedPartitionRecord& present = CopyOf(id);
  const auto kept = kept_rewinds_->find(id);
  return present.has_rewind() || kept == kept_rewinds_->end() ? present : kept->second.message;
}

std::vector<v1::MetadataRecord> LinkState::ToRecords() const {
  std::vector<v1::MetadataRecord> records;
  for (const auto& [id, link] : *links_) {
    *records.emplace_back().mutable_link() = link.record.message;
    for (v1::Acl& acl : link.acls->ToList()) {
      v1::CopiedAclRecord& copied = *records.emplace_back().mutable_copied_acl();
      copied.set_link_id(id);
      *copied.mutable_acl() = std::move(acl);
    }
  }
  for (const auto& [id, topic] : *topics_) {
    *records.emplace_back().mutable_linked_topic() = topic->record.message;
    for (const auto& [index, partition] : topic->partitions)
      *records.emplace_back().mutable_linked_partition() = partition.message;
  }
  for (const auto& [id, kept] : *kept_rewinds_)
    *records.emplace_back().mutable_linked_partition() = kept.message;
  return records;
}

void LinkState::SetLink(const v1::LinkRecord& record) {
  if (record.removed()) {
    for (const TopicId topic : TopicsOf(record.id())) ForgetTopic(topic);
    links_.Edit().erase(record.id());
  } else {
    links_.Edit()[record.id()].record.message = record;
  }
}

void LinkState::SetTopic(TopicId topic, const v1::LinkedTopicRecord& record) {
  LinkedTopic& linked = topics_.Edit()[topic].Edit();
  if (linked.record.message.link_id() != record.link_id()) linked.partitions.clear();
  linked.record.message = record;
}

void LinkState::SetPartition(const PartitionId& id, const v1::LinkedPartitionRecord& record) {
  if (record.is_from_former_link()) {
    kept_rewinds_.Edit()[id].message = record;
  } else {
    topics_.Edit().at(id.topic).Edit().partitions[id.index].message = record;
  }
}

void LinkState::ForgetTopic(TopicId topic) {
  if (topics_->contains(topic)) topics_.Edit().erase(topic);
}

void LinkState::KeepRewinds(TopicId topic) {
  const auto linked = topics_->find(topic);
  if (linked == topics_->end()) return;
  for (const auto& [index, partition] : linked->second->partitions) {
    if (!partition.message.has_rewind()) continue;
    v1::LinkedPartitionRecord kept = partition.message;
    kept.set_is_from_former_link(true);
    SetPartition({topic, index}, kept);
  }
}

void LinkState::ForgetKeptRewinds(TopicId topic) {
  const auto first = kept_rewinds_->lower_bound({topic, PartitionIndex(0)});
  if (first == kept_rewinds_->end() || first->first.topic != topic) return;
  std::erase_if(kept_rewinds_.Edit(),
                [topic](const auto& entry) { return entry.first.topic == topic; });
}

bool LinkState::WasCopied(const v1::Acl& acl) const {
  return std::ranges::any_of(*links_,
                             [&](const auto& link) { return link.second.acls->Contains(acl); });
}

void LinkState::ForgetAcl(const v1::Acl& acl) {
  if (empty()) return;
  for (auto& [id, link] : links_.Edit()) {
    if (link.acls->Contains(acl)) link.acls.Edit().Remove(acl);
  }
}

absl::Status LinkedTopicError(const std::string& topic, const std::string& link) {
  return MakeError(
      v1::POLICY_VIOLATION, "topic \"", topic, "\" is a read-only copy, which the link \"", link,
      "\" fills. Use the source cluster, or open the topic with 'conclave link promote ", link, " ",
      topic, "'");
}

bool IsStopped(v1::CopyState state) {
  return state == v1::COPY_STATE_DIVERGED || state == v1::COPY_STATE_OVERTAKEN ||
         state == v1::COPY_STATE_MISSED_TOMBSTONES;
}

bool LinkState::HasSourceCommit(uint64_t digest) const {
  return std::ranges::any_of(All(), [digest](const v1::LinkRecord* link) {
    return std::ranges::count(link->source_commits(), digest) > 0;
  });
}

// This is FNV-1a. A producer that constructs a collision deceives only itself.
uint64_t CommitDigest(const std::string& transactional_id, int64_t producer_id, int64_t epoch) {
  uint64_t digest = 0xcbf29ce484222325;
  for (const char c : absl::StrCat(producer_id, " ", epoch, " ", transactional_id))
    digest = (digest ^ static_cast<uint8_t>(c)) * 0x100000001b3;
  return digest;
}

}  // namespace conclave
