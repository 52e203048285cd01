#include "broker/server/groups/member_memory.h"

#include <glog/logging.h>

#include "absl/strings/str_cat.h"
#include "broker/group/classic/consumer_format.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

// The memory of a member with its ids, and of a topic or a protocol without its text, roughly.
constexpr size_t kMemberBytes = 1024;
constexpr size_t kEntryBytes = 64;
// A classic group is counted as it is stored, and as it is now.
constexpr size_t kClassicCopies = 2;

template <class Topics>
size_t SubscriptionBytes(const Topics& topics, const std::string& pattern) {
  size_t bytes = kMemberBytes + pattern.size();
  for (const std::string& topic : topics) bytes += kEntryBytes + topic.size();
  return bytes;
}

size_t BytesOfProtocols(const std::vector<group::MemberProtocol>& protocols) {
  size_t bytes = 0;
  for (const group::MemberProtocol& protocol : protocols)
    bytes += kEntryBytes + protocol.name.size() + protocol.metadata.size();
  return bytes;
}

// In a group of type `consumer`, the coordinator also keeps each topic of a classic member as an
// entry. The names replace the second copy of the metadata, so only the entries are added.
size_t BytesOfTopicEntries(const std::string& subscription) {
  return kEntryBytes * group::MaxTopicsInSubscription(subscription);
}

}  // namespace

void MemberMemory::Count(const group::Group& group, Usage& usage) {
  if (group.classic) Count(*group.classic, usage);
  for (const auto& [id, member] : group.members) {
    const auto& sent = member.description;
    if (!sent) continue;
    usage[sent->client_host] += SubscriptionBytes(sent->topics, sent->topic_pattern);
    if (sent->classic) usage[sent->client_host] += BytesOfProtocols(sent->classic->protocols);
  }
  if (!group.share) return;
  for (const auto& [id, member] : group.share->members) {
    if (const auto& sent = member.subscription)
      usage[sent->client_host] += SubscriptionBytes(sent->topics, "");
  }
}

void MemberMemory::Count(const group::ClassicGeneration& generation, Usage& usage) {
  const auto leader = generation.members.find(generation.leader);
  for (const auto& [id, member] : generation.members) {
    usage[member.client_host] += kMemberBytes + BytesOfProtocols(member.protocols);
    // The leader has sent the assignments. A cleared one still has its memory.
    const auto& sender = leader == generation.members.end() ? member : leader->second;
    usage[sender.client_host] += member.assignment.capacity();
  }
}

size_t MemberMemory::GrowthBy(const v1::JoinGroupRequest& request) {
  const size_t entries =
      request.protocols().empty() ? 0 : BytesOfTopicEntries(request.protocols(0).metadata());
  return kClassicCopies * (kMemberBytes + request.ByteSizeLong()) + entries;
}

size_t MemberMemory::GrowthBy(const v1::SyncGroupRequest& request) {
  return request.assignments().empty() ? 0 : kClassicCopies * request.ByteSizeLong();
}

size_t MemberMemory::GrowthBy(const v1::ConsumerHeartbeatRequest& request) {
  if (request.member_epoch() < 0 || (!request.has_topics() && !request.has_topic_pattern()))
    return 0;
  return SubscriptionBytes(request.topics().names(), request.topic_pattern());
}

size_t MemberMemory::GrowthBy(const v1::ShareHeartbeatRequest& request) {
  if (request.member_epoch() < 0 || !request.has_topics()) return 0;
  return SubscriptionBytes(request.topics().names(), "");
}

size_t MemberMemory::GrowthBy(const v1::MemberMessage& message) {
  if (message.member_epoch() < 0 || !message.has_subscription()) return 0;
  return SubscriptionBytes(message.subscription().topics(), message.subscription().topic_pattern());
}

size_t MemberMemory::GrowthByConversion(const group::ClassicGeneration& generation) {
  if (generation.protocol_type != group::kConsumerProtocolType) return 0;
  size_t bytes = 0;
  for (const auto& [id, member] : generation.members) {
    if (!member.protocols.empty()) bytes += BytesOfTopicEntries(member.protocols.front().metadata);
  }
  return bytes;
}

absl::Status MemberMemory::Admit(const std::string& host, size_t bytes, MonotonicTime now) {
  if (bytes == 0) return absl::OkStatus();
  MeasureIfOlder(Duration::Seconds(10), now);
  if (Reserve(host, bytes)) return absl::OkStatus();
  MeasureIfOlder(Duration::Milliseconds(100), now);
  if (Reserve(host, bytes)) return absl::OkStatus();
  const std::string why = absl::StrCat(
      "the coordinator has no memory for ", bytes, " more bytes of the group members on ", host,
      ". Use fewer members or smaller subscriptions, or raise request.memory.bytes on the brokers");
  // Kafka's responses have no place for the text.
  LOG_EVERY_T(WARNING, 5) << why;
  return MakeError(v1::OVERLOADED, why);
}

bool MemberMemory::Reserve(const std::string& host, size_t bytes) {
  FairBudget::Reservation reserved = budget_.Reserve(host, bytes);
  if (reserved == nullptr) return false;
  reservations_.push_back(std::move(reserved));
  return true;
}

void MemberMemory::MeasureIfOlder(Duration age, MonotonicTime now) {
  if (measured_at_ && now < *measured_at_ + age) return;
  measured_at_ = now;
  Usage usage;
  measure_(usage);
  reservations_.clear();
  for (const auto& [host, bytes] : usage) reservations_.push_back(budget_.Charge(host, bytes));
}

}  // namespace conclave::broker
