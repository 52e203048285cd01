#include "broker/log/checkpoints/known_damage.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "broker/log/checkpoints/sealed_json.h"

namespace conclave::log {
namespace {

constexpr int kKnownDamageVersion = 1;

}  // namespace

absl::Status StoreKnownDamage(FileSystem& fs, const std::string& directory,
                              const std::vector<Offset>& at) {
  const std::string path = JoinPath(directory, kKnownDamageFile);
  if (at.empty()) {
    const absl::Status removed = fs.RemoveFile(path);
    if (absl::IsNotFound(removed)) return absl::OkStatus();
    return removed.ok() ? fs.SyncDirectory(directory) : removed;
  }
  nlohmann::json offsets = nlohmann::json::array();
  for (const Offset offset : at) offsets.push_back(offset.value());
  return WriteSealedJson(fs, path, kKnownDamageVersion, {{"offsets", std::move(offsets)}});
}

absl::StatusOr<std::vector<Offset>> ReadKnownDamage(FileSystem& fs, const std::string& directory) {
  const std::string path = JoinPath(directory, kKnownDamageFile);
  const auto json = ReadSealedJson(fs, path, kKnownDamageVersion);
  std::vector<Offset> at;
  if (absl::IsNotFound(json.status())) return at;
  if (!json.ok()) return json.status();
  try {
    for (const auto& offset : json->at("offsets")) at.emplace_back(offset.get<int64_t>());
  } catch (const nlohmann::json::exception& e) {
    return BadSealedJson(path, e.what());
  }
  return at;
}

}  // namespace conclave::log
