#include "client/consumer/fetch_connection.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"

namespace conclave::client {

FetchConnection::FetchConnection(std::string endpoint, Transport& transport, Executor& executor,
                                 const Random& random, Owner& owner)
    : endpoint_(std::move(endpoint)),
      owner_(owner),
      stream_(fetch_methods::kFetchStreamWithPayloads,
              {.longest_pause = Duration::Seconds(1), .message_resets_pause = false}, transport,
              executor, random, *this) {}

FetchConnection::~FetchConnection() = default;

void FetchConnection::Open(const v1::FetchRequest& request, Members members) {
  CHECK(may_open());
  members_ = std::move(members);
  reading_ = true;
  stream_.Open(endpoint_);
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
  bool good = response.message.partitions_size() > 0;
  for (const auto& partition : response.message.partitions()) {
    good = good && partition.error().code() == v1::NONE;
  }
  if (good) stream_.ResetPause();
  owner_.OnFetched(*this, std::move(response));
}

void FetchConnection::OnClosed(absl::Status status) {
  if (status.ok()) {
    status = MakeError(v1::NETWORK_EXCEPTION,
                       absl::StrCat(endpoint_, " ended the stream; it may be stopping"));
  }
  VLOG(1) << "fetch stream from " << endpoint_ << ": " << Describe(status);
  owner_.OnEnded(*this, status);
  members_.clear();
}

void FetchConnection::OnMayOpen() { owner_.OnMayOpen(); }

}  // namespace conclave::client
