#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_SHARE_SESSION_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_SHARE_SESSION_H_

#include <map>
#include <memory>
#include <optional>
#include <set>

#include "absl/status/status.h"
#include "broker/server/routing/client_stream_to_shard.h"
#include "broker/server/routing/routed_stream.h"
#include "broker/server/share/share_credit.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/strong_int.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::broker {

// Connects the share session of a member with one session at each shard that has some of its
// partitions. All shards use one ShareCredit, so together they lock no more records than the member
// has asked for. The router can therefore forward every locked record.
class RoutedShareSession
    : public RoutedStream<v1::ShareSessionRequest, share_methods::SessionResponse> {
 public:
  using RoutedStream::RoutedStream;

 private:
  using Part = ClientStreamToShard<v1::ShareSessionRequest, share_methods::SessionResponse>;
  using Requests = std::map<int, v1::ShareSessionRequest>;

  void OnMessage(v1::ShareSessionRequest request) override;
  void OnHalfClose() override;
  void OnDrained() override;
  void CloseParts() override { parts_.clear(); }

  // Moves the partitions and the acknowledgements of `request` into requests for their shards.
  Requests Split(v1::ShareSessionRequest& request);
  // Notifies all shards that the member has granted credit, that is, has asked for more records.
  void Announce(const v1::ShareSessionRequest& grant, Requests& requests);
  void EndCredit();
  void Send(Requests requests);
  void OnResponse(int shard, share_methods::SessionResponse response);
  void OnPartClosed(int shard, const absl::Status& why);
  void UpdateReading();

  std::optional<v1::ShareSessionOptions> options_;
  const std::shared_ptr<ShareCredit> credit_ = std::make_shared<ShareCredit>();
  std::map<int, Part> parts_;
  // The shards that may still send records that the member has asked for. They have not answered
  // with `credit_has_ended`.
  std::set<int> spending_;
  bool is_polling_ = false;
  bool is_credit_ending_ = false;
  // The shard that was served last. When the member asks for more records, the following shard may
  // send first.
  int last_served_ = 0;
  // These shards lock no more records until the member has taken their last message.
  std::set<int> waiting_;
  bool is_closing_ = false;
  bool has_reading_timer_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_SHARE_SESSION_H_
