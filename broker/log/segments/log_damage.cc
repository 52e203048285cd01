#include "broker/log/segments/log_damage.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::log {
namespace {

constexpr char kPayloadUrl[] = "conclave.log.Damage";

// Returns the steps for RepairAdvice(), without a full stop at the end.
std::string RepairOf(const LogDamage& damage) {
  if (damage.surplus.empty()) {
    return "stop the broker, restore the segment with these offsets from a copy of the directory, "
           "and start the broker";
  }
  if (damage.surplus == "?") {
    return "stop the broker, keep a copy of the directory, leave only the segments that belong to "
           "this log ('conclave dump segment' shows their offsets), and start the broker";
  }
  return absl::StrCat("stop the broker, move ", damage.surplus,
                      " out of the directory with its .index and .timeindex, and start the broker");
}

}  // namespace

std::string DescribeDamage(const LogDamage& damage) {
  return absl::StrCat(damage.file, " at byte ", damage.position, ": ", damage.what, "; offsets ",
                      damage.first_missing.value(), " to ", damage.end_missing.value() - 1);
}

std::string RepairAdvice(const LogDamage& damage) {
  return absl::StrCat("To repair it, ", RepairOf(damage));
}

absl::Status DamageError(const LogDamage& damage) {
  absl::Status status = MakeError(
      v1::STORAGE_ERROR, damage.file, " is damaged at byte ", damage.position, ": ", damage.what,
      ". Offsets ", damage.first_missing.value(), " to ", damage.end_missing.value() - 1,
      damage.surplus.empty() ? " cannot be read" : " are in two segments",
      ". Nothing was deleted. If another replica is in sync, the broker "
      "copies the log from it. If not, ",
      RepairOf(damage));
  const nlohmann::json json = {{"file", damage.file},
                               {"position", damage.position},
                               {"first", damage.first_missing.value()},
                               {"end", damage.end_missing.value()},
                               {"what", damage.what},
                               {"surplus", damage.surplus}};
  status.SetPayload(
      kPayloadUrl, absl::Cord(json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)));
  return status;
}

absl::Status RemovedSegmentError(const std::string& file, Offset base, Offset next) {
  return DamageError({file, 0, base, std::max(next, base + 1),
                      "somebody has removed this file. Until the broker stops, /proc/PID/fd may "
                      "still have a copy"});
}

std::optional<LogDamage> DamageOf(const absl::Status& status) {
  const auto payload = status.GetPayload(kPayloadUrl);
  if (!payload) return std::nullopt;
  const nlohmann::json json = nlohmann::json::parse(std::string(*payload), nullptr, false);
  if (!json.is_object()) return std::nullopt;
  LogDamage damage;
  damage.file = json.value("file", "");
  damage.position = json.value("position", uint64_t{0});
  damage.first_missing = Offset(json.value("first", int64_t{0}));
  damage.end_missing = Offset(json.value("end", int64_t{0}));
  damage.what = json.value("what", "");
  damage.surplus = json.value("surplus", "");
  return damage;
}

bool IsReadFailure(const absl::Status& status) {
  return ErrorCodeOf(status) == v1::STORAGE_ERROR && !DamageOf(status);
}

}  // namespace conclave::log
