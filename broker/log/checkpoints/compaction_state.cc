#include "broker/log/checkpoints/compaction_state.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "broker/log/checkpoints/sealed_json.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr int kCompactionStateVersion = 1;
constexpr size_t kMaxTombstoneRanges = 32;

}  // namespace

void AddTombstoneRange(const TombstoneRange& range, CompactionState& state) {
  std::vector<TombstoneRange>& ranges = state.tombstones;
  ranges.push_back(range);
  if (ranges.size() <= kMaxTombstoneRanges) return;
  // Remove the range whose neighbours are closest in time, which keeps the list evenly spread.
  const auto gap_without = [&ranges](size_t i) {
    return ranges[i + 1].compacted_at.unix_millis() - ranges[i - 1].compacted_at.unix_millis();
  };
  size_t closest = 1;
  for (size_t i = 2; i + 1 < ranges.size(); ++i) {
    if (gap_without(i) < gap_without(closest)) closest = i;
  }
  ranges.erase(ranges.begin() + static_cast<std::ptrdiff_t>(closest));
}

absl::Status StoreCompactionState(FileSystem& fs, const std::string& directory,
                                  const CompactionState& state) {
  nlohmann::json tombstones = nlohmann::json::array();
  for (const TombstoneRange& range : state.tombstones) {
    tombstones.push_back({range.end.value(), range.compacted_at.unix_millis()});
  }
  return WriteSealedJson(fs, JoinPath(directory, kCompactionFile), kCompactionStateVersion,
                         {{"end", state.end.value()},
                          {"clean_end", state.clean_end.value()},
                          {"tombstones_removed_below", state.tombstones_removed_below.value()},
                          {"tombstones", std::move(tombstones)}});
}

absl::StatusOr<CompactionState> ReadCompactionState(FileSystem& fs, const std::string& directory) {
  const std::string path = JoinPath(directory, kCompactionFile);
  ASSIGN_OR_RETURN(const auto json, ReadSealedJson(fs, path, kCompactionStateVersion));
  CompactionState state;
  try {
    state.end = Offset(json.at("end").get<int64_t>());
    state.clean_end = Offset(json.at("clean_end").get<int64_t>());
    state.tombstones_removed_below = Offset(json.at("tombstones_removed_below").get<int64_t>());
    for (const auto& range : json.at("tombstones")) {
      state.tombstones.push_back({Offset(range.at(0).get<int64_t>()),
                                  WallTime::FromUnixMillis(range.at(1).get<int64_t>())});
    }
  } catch (const nlohmann::json::exception& e) {
    return BadSealedJson(path, e.what());
  }
  return state;
}

}  // namespace conclave::log
