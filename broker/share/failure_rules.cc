#include "broker/share/failure_rules.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "broker/share/types.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"

namespace conclave::share {
namespace {

// A record may crash each worker as soon as it arrives, before the worker can run it alone.
constexpr int32_t kMaxExcusedCrashes = 20;
constexpr Duration kLongestExtendedLock = Duration::Seconds(3600);

RecordState GivenUp(const RecordState& locked, ArchiveReason reason, const std::string& error) {
  return {.stage = Stage::kArchiving,
          .delivery_count = locked.delivery_count,
          .reason = reason,
          .failures = {.error = error.substr(0, kMaxErrorBytes)}};
}

RecordState Retry(const RecordState& locked, MemberKey member, Duration delay, MonotonicTime now) {
  RecordState next{.delivery_count = locked.delivery_count};
  const MemberKey earlier = locked.failures.member;
  next.failures.member = earlier == kNoMember || earlier == member ? member : kSeveralMembers;
  if (delay <= Duration()) return next;
  next.stage = Stage::kDelayed;
  next.deadline = now + delay;
  return next;
}

RecordState Uncounted(const RecordState& locked) {
  return {.delivery_count = locked.delivery_count - 1, .failures = locked.failures};
}

}  // namespace

RecordState AfterAcknowledgement(const ShareConfig& config, const RecordState& locked,
                                 MemberKey member, const Acknowledgement& acknowledgement,
                                 MonotonicTime now) {
  if (acknowledgement.type == Acknowledgement::Type::kReturn) return Uncounted(locked);
  if (acknowledgement.type == Acknowledgement::Type::kReject)
    return GivenUp(locked, ArchiveReason::kRejected, acknowledgement.error);
  // A Kafka consumer has survived this suspect, so the crash that has raised its count was not its
  // fault.
  const bool is_excused =
      locked.runs_alone && locked.worker == kNoMember && locked.delivery_count > 1;
  const RecordState counted = is_excused ? Uncounted(locked) : locked;
  if (counted.delivery_count >= config.delivery_limit)
    return GivenUp(locked, ArchiveReason::kDeliveryLimit, acknowledgement.error);
  const Duration delay = acknowledgement.delay.value_or(RetryDelay(config, counted.delivery_count));
  return Retry(counted, member, std::min(delay, config.max_retry_delay), now);
}

RecordState AfterLostLock(const ShareConfig& config, const RecordState& locked, MemberInfo member,
                          MonotonicTime now) {
  const int32_t count = locked.delivery_count;
  RecordState next = Uncounted(locked);
  if (locked.runs_alone || locked.failures.crashes >= kMaxExcusedCrashes) {
    if (count >= config.delivery_limit)
      return GivenUp(locked, ArchiveReason::kDeliveryLimit,
                     "The worker has crashed, or the lock of the job has expired.");
    next = Retry(locked, member.key, RetryDelay(config, count), now);
  } else if (!member.is_worker && count < config.delivery_limit) {
    // Kafka's clients expect a higher count, and get a whole batch again after one lost lock.
    next = Retry(locked, member.key, Duration(), now);
    if (count == 1 && config.delivery_limit > 2) return next;
  }
  next.failures.crashes = std::clamp(locked.failures.crashes, 0, kMaxExcusedCrashes) + 1;
  next.worker = locked.worker;
  return next;
}

Duration RetryDelay(const ShareConfig& config, int32_t failed_deliveries) {
  return Backoff(config.retry_delay, config.max_retry_delay).After(failed_deliveries);
}

Duration LockDuration(const ShareConfig& config, const RecordState& locked) {
  if (!locked.runs_alone || locked.worker == kNoMember || !config.allows_renewal)
    return config.lock_duration;
  return std::max(
      config.lock_duration,
      Backoff(config.lock_duration * 2, kLongestExtendedLock).After(locked.delivery_count));
}

}  // namespace conclave::share
