#include "common/data/metadata/expiry_times.h"

#include <algorithm>

namespace conclave {

bool IsExpirySetting(const std::string& key) {
  return std::ranges::any_of(kExpirySettings, [&](const auto& each) { return key == each.key; });
}

ExpiryTimeList ToProto(const ExpiryTimes& times) {
  ExpiryTimeList list;
  for (const auto& [key, value] : times) {
    v1::ExpiryTime& time = *list.Add();
    time.set_key(key);
    time.set_value(value);
  }
  return list;
}

ExpiryTimes ExpiryTimesFromProto(const ExpiryTimeList& list) {
  ExpiryTimes times;
  for (const v1::ExpiryTime& time : list) {
    if (IsExpirySetting(time.key())) times[time.key()] = time.value();
  }
  return times;
}

}  // namespace conclave
