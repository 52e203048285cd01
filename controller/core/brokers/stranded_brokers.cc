#include "controller/core/brokers/stranded_brokers.h"

#include <algorithm>

namespace conclave::controller {
namespace {

// A broker that is referred again after this time has tried to reach this controller in between.
constexpr Duration kTimeToArrive = Duration::Milliseconds(1500);
// A running broker asks some controller more often than this, even if its attempts time out.
constexpr Duration kBrokerMemory = Duration::Seconds(15);
// Other brokers may be unable to reach the next controller. This pause prevents constant handovers.
constexpr Duration kPauseBetweenHandOvers = Duration::Seconds(600);

}  // namespace

void StrandedBrokers::OnContact(BrokerId broker, MonotonicTime now) {
  if (brokers_.insert_or_assign(broker, Entry{now, std::nullopt}).second) ForgetSilent(now);
}

bool StrandedBrokers::OnReferral(BrokerId broker, MonotonicTime now) {
  ForgetSilent(now);
  Entry& entry = brokers_[broker];
  entry = {now, entry.referred_at.value_or(now)};
  const auto is_stranded = [](const Entry& each) {
    return each.referred_at && each.seen_at - *each.referred_at >= kTimeToArrive;
  };
  if (!is_stranded(entry)) return false;
  if (!handed_over_at_ || now - *handed_over_at_ >= kPauseBetweenHandOvers) return true;
  const auto stranded =
      std::ranges::count_if(brokers_, [&](const auto& each) { return is_stranded(each.second); });
  return 2 * stranded > std::ssize(brokers_);
}

void StrandedBrokers::ForgetSilent(MonotonicTime now) {
  std::erase_if(brokers_,
                [now](const auto& each) { return now - each.second.seen_at > kBrokerMemory; });
}

}  // namespace conclave::controller
