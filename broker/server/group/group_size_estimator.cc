#include "broker/server/group/group_size_estimator.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "broker/group/classic/consumer_format.h"
#include "broker/group/partition_protos.h"
#include "broker/group/types.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {
namespace {

// The estimated sizes of one copy, in bytes, without the texts that can be long.
constexpr size_t kGroupBytes = 768;
constexpr size_t kOffsetBytes = 200;
constexpr size_t kProgressBytes = 1024;
constexpr size_t kMemberBytes = 1536;
// This is an element of a set or a list, such as a topic, a partition or a range of offsets.
constexpr size_t kEntryBytes = 64;
// The coordinator also has the present state of a classic group.
constexpr size_t kClassicCopies = kStateCopies + 1;
// Metadata up to this size may replace any other, because some clients vary its length.
constexpr size_t kFreeMetadataBytes = 64;
// A share group may store this many ranges of unfinished records for each partition, even if its
// owner has exceeded the memory limit.
constexpr size_t kFreeRanges = 16;
// RE2 keeps a cache for each pattern. The size of an instruction is set far too high on purpose.
// That limits the time for matching each new topic.
constexpr size_t kPatternBytes = 128 << 10;
constexpr size_t kInstructionBytes = 2 << 10;
// Each rebalance spends time on each pair of a member and one of its topics. A topic that matches
// the member's pattern therefore counts about as much as one that the member has named.
constexpr size_t kMatchBytes = 256;

size_t Excess(size_t after, size_t before) { return after - std::min(after, before); }

template <class Texts>
size_t BytesOfTexts(const Texts& texts) {
  size_t bytes = 0;
  for (const std::string& text : texts) bytes += kEntryBytes + text.size();
  return bytes;
}

template <class Texts>
bool ContainsAll(const std::set<std::string>& all, const Texts& texts) {
  return std::all_of(texts.begin(), texts.end(),
                     [&](const std::string& text) { return all.contains(text); });
}

size_t BytesOfOffset(const group::StoredOffset& offset) {
  return kOffsetBytes + offset.topic.size() + offset.metadata.capacity();
}

size_t BytesOfProtocols(const std::vector<group::MemberProtocol>& protocols) {
  size_t bytes = 0;
  for (const group::MemberProtocol& protocol : protocols)
    bytes += kEntryBytes + protocol.name.size() + protocol.metadata.size();
  return bytes;
}

size_t BytesOfGeneration(const group::ClassicGeneration& generation) {
  size_t bytes = 0;
  // A cleared assignment still has its memory.
  for (const auto& [id, member] : generation.members)
    bytes += kMemberBytes + BytesOfProtocols(member.protocols) + member.assignment.capacity();
  return bytes;
}

// In a group of type `consumer`, the coordinator also keeps each topic of a classic member as an
// entry.
size_t BytesOfTopicEntries(const std::string& subscription) {
  return kEntryBytes * group::MaxTopicsInSubscription(subscription);
}

size_t GrowthByConversion(const group::ClassicGeneration& generation) {
  if (generation.protocol_type != group::kConsumerProtocolType) return 0;
  size_t bytes = 0;
  for (const auto& [id, member] : generation.members) {
    if (!member.protocols.empty()) bytes += BytesOfTopicEntries(member.protocols.front().metadata);
  }
  return bytes;
}

const group::Group& EmptyGroup() {
  static const auto& empty = *new group::Group;
  return empty;
}

}  // namespace

GroupSizeEstimator::GroupSizeEstimator(const std::string& name, const group::Group* stored,
                                       const group::ClassicGroup* classic,
                                       const group::TopicView& topics)
    : name_bytes_(name.size()),
      exists_(stored != nullptr),
      stored_(exists_ ? *stored : EmptyGroup()),
      classic_(classic),
      topics_(topics) {}

// --- The present size

StateSize GroupSizeEstimator::Measure() const {
  if (!exists_ && classic_ == nullptr) return {};
  StateSize size{StoredBytes(), MemberBytes() + ClassicBytes()};
  for (const auto& [key, pending] : stored_.pending) {
    size.active += kStateCopies * BytesOfOffset(pending.offset);
    // The end of the transaction cannot be refused, so its growth counts already.
    size.stored += GrowthByOffset(key.first, pending.offset.metadata);
  }
  return size;
}

size_t GroupSizeEstimator::StoredBytes() const {
  size_t bytes = kGroupBytes + 2 * name_bytes_ + stored_.reason.capacity();
  for (const auto& [id, offset] : stored_.offsets) bytes += BytesOfOffset(offset);
  if (stored_.share)
    bytes +=
        stored_.share->partitions.size() * kProgressBytes + stored_.share->ranges * kEntryBytes;
  return kStateCopies * bytes;
}

size_t GroupSizeEstimator::MemberBytes() const {
  size_t bytes = 0;
  // The number of members with each pattern.
  std::map<std::string, size_t> patterns;
  for (const auto& [id, member] : stored_.members) {
    const group::MemberDescription& sent = *member.description;
    bytes += kMemberBytes + BytesOfTexts(sent.topics) + sent.topic_pattern.size() +
             (member.held.size() + member.target.size()) * kEntryBytes;
    if (sent.classic) bytes += BytesOfProtocols(sent.classic->protocols);
    if (!sent.topic_pattern.empty()) ++patterns[sent.topic_pattern];
  }
  if (stored_.share) {
    for (const auto& [id, member] : stored_.share->members)
      bytes += kMemberBytes + BytesOfTexts(member.subscription->topics) +
               member.assignment.size() * kEntryBytes;
  }
  bytes *= kStateCopies;
  for (const auto& [pattern, members] : patterns) {
    bytes += kPatternBytes + topics_.Compiled(pattern).cost() * kInstructionBytes;
    const std::set<std::string>& matches = topics_.Matching(pattern);
    bytes += BytesOfTexts(matches) + members * matches.size() * kMatchBytes;
  }
  return bytes;
}

size_t GroupSizeEstimator::ClassicBytes() const {
  const size_t stored = stored_.classic ? BytesOfGeneration(*stored_.classic) : 0;
  if (classic_ == nullptr) return kClassicCopies * stored;
  return kClassicCopies * std::max(stored, BytesOfGeneration(classic_->generation())) +
         classic_->pending_members() * kMemberBytes;
}

// --- Growth by members

StateSize GroupSizeEstimator::GrowthByTopics(group::NewPartitions count) {
  return {kStateCopies * count.without_offset * kOffsetBytes,
          kStateCopies * count.unassigned * 2 * kEntryBytes + count.matches * kMatchBytes};
}

StateSize GroupSizeEstimator::WithGroup(StateSize growth) const {
  if (!exists_ && growth != StateSize()) growth.stored += kStateCopies * kGroupBytes;
  return growth;
}

StateSize GroupSizeEstimator::GrowthBySubscription(const std::string& member, const Names& topics,
                                                   const std::string& pattern) const {
  if (const auto known = stored_.members.find(member); known != stored_.members.end()) {
    const group::MemberDescription& before = *known->second.description;
    if (ContainsAll(before.topics, topics) && (pattern.empty() || pattern == before.topic_pattern))
      return {};
  }
  const size_t conversion = classic_ == nullptr ? 0 : GrowthByConversion(classic_->generation());
  return WithGroup({.active = kStateCopies * (kMemberBytes + BytesOfTexts(topics) + conversion) +
                              (pattern.empty() ? 0 : kPatternBytes)});
}

StateSize GroupSizeEstimator::GrowthBy(const v1::MemberMessage& message) const {
  if (message.member_epoch() < 0 || !message.has_subscription()) return {};
  // A later message of a stream need not name its member, and then counts like a new one.
  return GrowthBySubscription(message.member_id(), message.subscription().topics(),
                              message.subscription().topic_pattern());
}

StateSize GroupSizeEstimator::GrowthBy(const v1::ConsumerHeartbeatRequest& request) const {
  if (request.member_epoch() < 0 || (!request.has_topics() && !request.has_topic_pattern()))
    return {};
  return GrowthBySubscription(request.member_id(), request.topics().names(),
                              request.topic_pattern());
}

StateSize GroupSizeEstimator::GrowthBy(const v1::ShareHeartbeatRequest& request) const {
  if (request.member_epoch() < 0) return {};
  if (stored_.share && stored_.share->members.contains(request.member_id())) {
    const group::ShareSubscription& before =
        *stored_.share->members.at(request.member_id()).subscription;
    const bool gets_assignment =
        before.reads_all_partitions && request.has_topics() && !request.reads_all_partitions();
    if (ContainsAll(before.topics, request.topics().names()) && !gets_assignment) return {};
  } else if (!request.has_topics()) {
    return {};
  }
  return WithGroup(
      {.active = kStateCopies * (kMemberBytes + BytesOfTexts(request.topics().names()))});
}

const group::ClassicMember* GroupSizeEstimator::FindClassicMember(const std::string& id) const {
  if (classic_ == nullptr) return nullptr;
  const auto found = classic_->generation().members.find(id);
  return found == classic_->generation().members.end() ? nullptr : &found->second;
}

StateSize GroupSizeEstimator::GrowthBy(const v1::JoinGroupRequest& request) const {
  size_t bytes = 0;
  for (const auto& protocol : request.protocols())
    bytes += kEntryBytes + protocol.name().size() + protocol.metadata().size();
  if (const group::ClassicMember* known = FindClassicMember(request.member_id()))
    return {.active = kClassicCopies * Excess(bytes, BytesOfProtocols(known->protocols))};
  if (!stored_.members.empty() && !request.protocols().empty())
    bytes += BytesOfTopicEntries(request.protocols(0).metadata());
  return WithGroup({.active = kClassicCopies * (kMemberBytes + bytes)});
}

StateSize GroupSizeEstimator::GrowthBy(const v1::SyncGroupRequest& request) const {
  size_t bytes = 0;
  for (const auto& each : request.assignments()) {
    if (const group::ClassicMember* known = FindClassicMember(each.member_id()))
      bytes += Excess(each.assignment().size(), known->assignment.capacity());
  }
  return {.active = kClassicCopies * bytes};
}

// --- Growth by offsets

size_t GroupSizeEstimator::GrowthByOffset(const PartitionId& id,
                                          const std::string& metadata) const {
  const auto known = stored_.offsets.find(id);
  if (known == stored_.offsets.end()) return kStateCopies * (kOffsetBytes + metadata.size());
  return kStateCopies *
         Excess(metadata.size(), std::max(known->second.metadata.size(), kFreeMetadataBytes));
}

size_t GroupSizeEstimator::GrowthByProgress(const PartitionId& id) const {
  return stored_.share && stored_.share->partitions.contains(id) ? 0
                                                                 : kStateCopies * kProgressBytes;
}

StateSize GroupSizeEstimator::GrowthBy(const v1::CommitOffsetsRequest& request) const {
  StateSize growth;
  for (const v1::OffsetCommit& offset : request.offsets()) {
    const auto id =
        group::LocatePartition(topics_, offset.topic(), offset.topic_id(), offset.partition());
    if (!id.ok()) continue;
    growth.stored += GrowthByOffset(*id, offset.metadata());
    // The offset waits beside the committed one until its transaction ends.
    if (request.has_transaction())
      growth.active += kStateCopies * (kOffsetBytes + offset.metadata().size());
  }
  return WithGroup(growth);
}

StateSize GroupSizeEstimator::GrowthBy(const v1::CopyOffsetsRequest& request) const {
  size_t bytes = 0;
  for (const v1::CopyOffsetsRequest::Offset& offset : request.offsets()) {
    const auto id = group::LocatePartition(topics_, "", offset.topic_id(), offset.partition());
    if (id.ok() && offset.has_offset())
      bytes +=
          request.is_share_group() ? GrowthByProgress(*id) : GrowthByOffset(*id, offset.metadata());
  }
  return WithGroup({.stored = bytes});
}

StateSize GroupSizeEstimator::GrowthBy(const v1::ResetShareOffsetsRequest& request) const {
  size_t bytes = 0;
  for (const v1::OffsetCommit& offset : request.offsets()) {
    const auto id =
        group::LocatePartition(topics_, offset.topic(), offset.topic_id(), offset.partition());
    if (id.ok()) bytes += GrowthByProgress(*id);
  }
  return WithGroup({.stored = bytes});
}

StateSize GroupSizeEstimator::GrowthBy(const v1::ClaimShareProgressRequest& request) const {
  const auto id = group::LocatePartition(topics_, "", request.topic_id(), request.partition());
  return {.stored = exists_ && id.ok() && request.has_start() ? GrowthByProgress(*id) : 0};
}

bool GroupSizeEstimator::AddsRanges(const v1::StoreShareProgressRequest& request) const {
  if (!stored_.share) return false;
  for (const v1::StoreShareProgressRequest::Update& update : request.updates()) {
    const auto stored = stored_.share->partitions.find(PartitionIdIn(update));
    if (stored == stored_.share->partitions.end()) continue;
    const share::Pages& pages = stored->second.progress().pages;
    size_t ranges = stored->second.ranges();
    for (const auto& [number, page] : share::UpdateFromProto(update.progress()).pages) {
      const auto replaced = pages.find(number);
      ranges = Excess(ranges + page.size(), replaced == pages.end() ? 0 : replaced->second.size());
    }
    if (ranges > std::max(stored->second.ranges(), kFreeRanges)) return true;
  }
  return false;
}

}  // namespace conclave::broker
