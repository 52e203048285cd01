#ifndef CONCLAVE_BROKER_KAFKA_SHARE_CONNECTION_SHARE_SESSION_H_
#define CONCLAVE_BROKER_KAFKA_SHARE_CONNECTION_SHARE_SESSION_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/kafka/exchange/environment.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/kafka/error_code.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/local_stream.h"
#include "common/network/rpc/login.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::kafka {

// The share session of one Kafka connection (KIP-932), which uses one native ShareSession stream.
// As in Kafka, the session and its locks end with the connection.
//
// Not thread-safe; use it on the executor of the connection.
class ConnectionShareSession : private MessageHandler<share_methods::SessionResponse> {
 public:
  using Result = absl::StatusOr<share_methods::SessionResponse>;

  static constexpr int32_t kOpeningEpoch = 0;
  static constexpr int32_t kClosingEpoch = -1;

  // `environment` must outlive this object.
  explicit ConnectionShareSession(const Environment& environment) : environment_(environment) {}

  // Checks the session fields of a request, and opens a session for kOpeningEpoch.
  ErrorCode BeginRequest(const std::string& group, const std::string& member_id, int32_t epoch,
                         const RequestContext& caller);
  // The partitions from which the member fetches. The next Call() sends changes of this set to the
  // native session.
  std::set<PartitionId>& partitions() { return wanted_; }
  // Sends acknowledgements and a poll, and returns all answers to them as one message. The previous
  // call must have ended. After an error there is no session.
  Future<Result> Call(v1::ShareSessionRequest request);
  // Closes the session, and releases the records that the member has acquired.
  void Close();

 private:
  void OnMessage(share_methods::SessionResponse response) override;
  void OnClosed(absl::Status status) override;
  void Open(const std::string& group, const std::string& member_id, RequestContext caller);
  void AddPartitionChanges(v1::ShareSessionRequest& request);

  const Environment& environment_;
  std::optional<LocalStream<v1::ShareSessionRequest, share_methods::SessionResponse>> stream_;
  v1::ShareSessionOptions options_;
  Login login_;
  bool has_sent_options_ = false;
  int32_t next_epoch_ = 0;
  std::set<PartitionId> wanted_;
  // The partitions that have been added to the underlying ShareSession stream. The session drops a
  // partition that has an error, and a later Call() adds it again.
  std::set<PartitionId> added_;
  // The call in progress.
  std::optional<Future<Result>::Promise> waiting_;
  share_methods::SessionResponse collected_;
  int expected_results_ = 0;
  bool expects_end_of_credit_ = false;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SHARE_CONNECTION_SHARE_SESSION_H_
