#include "broker/log/checkpoints/clean_stop.h"

#include <glog/logging.h>

#include <nlohmann/json.hpp>

#include "broker/log/checkpoints/sealed_json.h"

namespace conclave::log {
namespace {

constexpr int kCleanStopVersion = 1;

}  // namespace

absl::Status WriteCleanStop(FileSystem& fs, const std::string& data_directory, BrokerEpoch epoch) {
  return WriteSealedJson(fs, JoinPath(data_directory, kCleanStopFile), kCleanStopVersion,
                         {{"broker_epoch", epoch.value()}});
}

std::optional<BrokerEpoch> ReadCleanStop(FileSystem& fs, const std::string& data_directory) {
  const auto json = ReadSealedJson(fs, JoinPath(data_directory, kCleanStopFile), kCleanStopVersion);
  if (absl::IsNotFound(json.status())) return std::nullopt;
  if (!json.ok()) {
    LOG(WARNING) << "the previous stop does not count as clean: " << json.status().message();
    return std::nullopt;
  }
  const auto epoch = json->find("broker_epoch");
  if (epoch == json->end() || !epoch->is_number_integer()) return std::nullopt;
  return BrokerEpoch(epoch->get<int64_t>());
}

absl::Status RemoveCleanStop(FileSystem& fs, const std::string& data_directory) {
  const absl::Status removed = fs.RemoveFile(JoinPath(data_directory, kCleanStopFile));
  if (absl::IsNotFound(removed)) return absl::OkStatus();
  return removed.ok() ? fs.SyncDirectory(data_directory) : removed;
}

}  // namespace conclave::log
