#include "broker/kafka/exchange/fetch_session_manager.h"

#include <algorithm>
#include <utility>

namespace conclave::kafka {
namespace {

constexpr int32_t kOpenSessionEpoch = 0;
constexpr int32_t kNoSessionEpoch = -1;
// The kernel usually takes this much at once, so that it needs no memory of the broker.
constexpr size_t kSmallestShareBytes = 128 << 10;

int32_t NextPositive(int32_t number) { return number == INT32_MAX ? 1 : number + 1; }

}  // namespace

FetchSessionManager::~FetchSessionManager() { Cancel(); }

void FetchSessionManager::Cancel() {
  if (stream_) --environment_.fetching_connections;
  stream_.reset();
  waiting_.reset();
  session_id_ = 0;
}

ErrorCode FetchSessionManager::BeginRequest(int32_t session_id, int32_t epoch,
                                            bool uses_topic_ids) {
  if (epoch == kNoSessionEpoch) {
    session_id_ = 0;
    return ErrorCode::kNone;
  }
  if (epoch == kOpenSessionEpoch) {
    session_id_ = last_session_id_ = NextPositive(last_session_id_);
    uses_topic_ids_ = uses_topic_ids;
  } else if (session_id_ == 0 || session_id != session_id_) {
    return ErrorCode::kFetchSessionIdNotFound;
  } else if (epoch != next_epoch_) {
    return ErrorCode::kInvalidFetchSessionEpoch;
  } else if (uses_topic_ids != uses_topic_ids_) {
    return ErrorCode::kFetchSessionTopicIdError;
  }
  next_epoch_ = NextPositive(epoch);
  return ErrorCode::kNone;
}

Future<FetchSessionManager::Result> FetchSessionManager::Fetch(v1::FetchSessionRequest request,
                                                               const RequestContext& caller) {
  if (!stream_) {
    MessageHandler<fetch_methods::FetchResponse>& handler = *this;
    stream_.emplace(environment_.methods, fetch_methods::kFetchSessionWithPayloads, caller,
                    environment_.executor, handler);
    ++environment_.fetching_connections;
  }
  // The other half of the memory is for single batches that exceed a share, and for other APIs.
  const size_t share = std::max(environment_.buffer_bytes / 2 / environment_.fetching_connections,
                                kSmallestShareBytes);
  v1::FetchRequest& fetch = *request.mutable_fetch();
  fetch.set_max_bytes(static_cast<int32_t>(
      std::max<int64_t>(1, std::min<int64_t>(fetch.max_bytes(), static_cast<int64_t>(share)))));
  Future<Result> result = waiting_.emplace().future();
  stream_->Send(std::move(request));
  return result;
}

void FetchSessionManager::OnMessage(fetch_methods::FetchResponse response) {
  if (waiting_) std::exchange(waiting_, std::nullopt)->Set(std::move(response));
}

void FetchSessionManager::OnClosed(absl::Status status) {
  const auto waiting = waiting_;
  Cancel();
  if (status.ok()) status = absl::CancelledError("the broker has ended the fetch session");
  if (waiting) waiting->Set(std::move(status));
}

}  // namespace conclave::kafka
