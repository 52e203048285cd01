#include "client/consumer/fetch_connection.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

// Records have their own connection. On a slow link, the answers to a group's heartbeats would
// otherwise wait behind them, and the member would lose its partitions.
constexpr int kConnectionForRecords = 1;

}  // namespace

FetchConnection::FetchConnection(std::string endpoint, Transport& transport, Executor& executor,
                                 const Random& random, Owner& owner)
    : endpoint_(std::move(endpoint)),
      executor_(executor),
      owner_(owner),
      stream_(fetch_methods::kFetchStreamWithPayloads,
              {.longest_pause = Duration::Seconds(1),
               .message_resets_pause = false,
               .call = {.connection = kConnectionForRecords}},
              transport, executor, random, *this) {}

FetchConnection::~FetchConnection() = default;

bool FetchConnection::has_follower() const {
  return std::ranges::any_of(members_, [](const auto& entry) { return entry.second.is_follower; });
}

void FetchConnection::Open(BrokerId broker, const v1::FetchRequest& request, Members members) {
  CHECK(may_open());
  members_ = std::move(members);
  reading_ = true;
  has_partition_error_ = false;
  if (!unanswered_since_) unanswered_since_ = executor_.clock().Now();
  stream_.Open(endpoint_, NodeLabel(broker));
  stream_.Send(request);
  stream_.HalfClose();
}

void FetchConnection::Close() {
  // Without an open stream, Close() would only end the pause after a failure, and the next Open()
  // would come too early.
  if (open()) stream_.Close();
  members_.clear();
}

void FetchConnection::SetReading(bool reading) {
  if (!open() || reading == reading_) return;
  reading_ = reading;
  stream_.SetReading(reading);
}

bool FetchConnection::CheckSilence() {
  const bool waits = open() && reading_;
  return std::exchange(silent_, waits) && waits;
}

void FetchConnection::OnMessage(fetch_methods::FetchResponse response) {
  silent_ = false;
  heard_at_ = executor_.clock().Now();
  unanswered_since_.reset();
  const auto& partitions = response.message.partitions();
  has_partition_error_ = std::ranges::any_of(
      partitions, [](const auto& partition) { return partition.error().code() != v1::NONE; });
  if (!partitions.empty() && !has_partition_error_) stream_.ResetPause();
  owner_.OnFetched(*this, std::move(response));
}

void FetchConnection::OnClosed(absl::Status status) {
  if (status.ok()) {
    status = MakeError(v1::NETWORK_EXCEPTION, endpoint_, " ended the stream; it may be stopping");
  }
  VLOG(1) << "fetch stream from " << endpoint_ << ": " << Describe(status);
  unanswered_since_.reset();
  owner_.OnEnded(*this, status);
  members_.clear();
}

void FetchConnection::OnMayOpen() { owner_.OnMayOpen(); }

}  // namespace conclave::client
