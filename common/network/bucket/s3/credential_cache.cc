#include "common/network/bucket/s3/credential_cache.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

constexpr Duration kShortestRenewal = Duration::Seconds(5);

Duration TimeUntilRenewal(const Credentials& credentials, WallTime now) {
  // An operator may change the file at any time.
  if (!credentials.expires_at) return Duration::Seconds(30);
  constexpr int64_t kLongestMs = 3'600'000;
  const int64_t half_ms = (credentials.expires_at->unix_millis() - now.unix_millis()) / 2;
  return Duration::Milliseconds(std::clamp(half_ms, kShortestRenewal.milliseconds(), kLongestMs));
}

}  // namespace

CredentialCache::CredentialCache(CredentialSource source, Executor& executor)
    : source_(std::move(source)), executor_(executor) {
  executor_.Post([this] { Read(); });
}

absl::StatusOr<Credentials> CredentialCache::Current() const {
  const MutexLock lock(mutex_);
  const bool has_expired = credentials_ && credentials_->expires_at &&
                           *credentials_->expires_at <= executor_.clock().WallNow();
  // Credentials that the source has just returned are used even if they seem to have expired,
  // because the clock of this machine may be wrong.
  if (credentials_ && (!has_expired || last_error_.ok())) return *credentials_;
  if (!last_error_.ok()) return last_error_;
  return BucketError(Failure::kUnavailable,
                     "this node still waits for credentials from " + source_.name);
}

absl::Status CredentialCache::last_error() const {
  const MutexLock lock(mutex_);
  return last_error_;
}

void CredentialCache::Refused() {
  executor_.Post([this] {
    const MonotonicTime time = last_read_ + kShortestRenewal;
    if (read_->is_ready() && time < next_read_) ReadAt(time);
  });
}

void CredentialCache::Read() {
  read_.emplace(source_.read());
  if (read_->is_ready()) return FinishRead();
  read_->OnReady([this] { FinishRead(); });
}

void CredentialCache::FinishRead() {
  const absl::StatusOr<Credentials> result = read_->Take();
  last_read_ = executor_.clock().Now();
  const MutexLock lock(mutex_);
  if (result.ok()) {
    LOG_IF(INFO, !last_error_.ok()) << "this node has credentials for the bucket again";
    credentials_ = *result;
    last_error_ = absl::OkStatus();
    backoff_.Reset();
    return ReadAt(last_read_ + TimeUntilRenewal(*result, executor_.clock().WallNow()));
  }
  const bool is_first = last_error_.ok();
  last_error_ = BucketError(
      Failure::kUnavailable,
      absl::StrCat("cannot get credentials from ", source_.name, ": ", result.status().message()));
  LOG_IF(WARNING, is_first) << last_error_.message() << ". This node keeps trying";
  ReadAt(last_read_ + backoff_.Next());
}

void CredentialCache::ReadAt(MonotonicTime time) {
  executor_.Cancel(timer_);
  next_read_ = time;
  timer_ = executor_.PostAt(time, [this] { Read(); });
}

}  // namespace conclave::bucket
