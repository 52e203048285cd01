#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_MEMBER_STREAM_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_MEMBER_STREAM_H_

#include <optional>

#include "broker/server/routing/client_stream_to_shard.h"
#include "broker/server/routing/routed_stream.h"
#include "conclave/v1/group.pb.h"

namespace conclave::broker {

// Connects the stream of a group's member with the shard of the group that its first message names.
class RoutedMemberStream : public RoutedStream<v1::MemberMessage, v1::CoordinatorMessage> {
 public:
  using RoutedStream::RoutedStream;

 private:
  using Part = ClientStreamToShard<v1::MemberMessage, v1::CoordinatorMessage>;

  void OnMessage(v1::MemberMessage message) override;
  void OnHalfClose() override;
  void CloseParts() override { part_.reset(); }

  std::optional<Part> part_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_MEMBER_STREAM_H_
