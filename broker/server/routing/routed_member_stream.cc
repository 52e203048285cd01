#include "broker/server/routing/routed_member_stream.h"

#include <utility>

#include "common/network/rpc/group_methods.h"

namespace conclave::broker {

void RoutedMemberStream::OnMessage(v1::MemberMessage message) {
  if (has_ended_) return;
  if (!part_) {
    part_.emplace(shards_, finder_.ShardOf(message.group()), group_methods::kMember,
                  stream_->context(), Part::Pacing::kClient,
                  Part::Events{[this](const v1::CoordinatorMessage& sent) { stream_->Send(sent); },
                               [this](const absl::Status& why) { End(why); },
                               [this] { stream_->SetReading(true); }});
  }
  stream_->SetReading(false);
  (*part_)->Send(std::move(message));
}

void RoutedMemberStream::OnHalfClose() {
  if (part_) (*part_)->HalfClose();
}

}  // namespace conclave::broker
