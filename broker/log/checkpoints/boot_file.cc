#include "broker/log/checkpoints/boot_file.h"

#include <glog/logging.h>

#include <nlohmann/json.hpp>

#include "broker/log/checkpoints/sealed_json.h"

namespace conclave::log {
namespace {

constexpr int kBootFileVersion = 1;

}  // namespace

absl::Status WriteBoot(FileSystem& fs, const std::string& data_directory, BrokerEpoch epoch) {
  if (ReadEpochOfThisBoot(fs, data_directory) == epoch) return absl::OkStatus();
  return WriteSealedJson(fs, JoinPath(data_directory, kBootFile), kBootFileVersion,
                         {{"boot_id", fs.BootId()}, {"broker_epoch", epoch.value()}});
}

void ForgetBoot(FileSystem& fs, const std::string& data_directory) {
  const absl::Status removed = fs.RemoveFile(JoinPath(data_directory, kBootFile));
  if (removed.ok() || absl::IsNotFound(removed)) return;
  LOG(ERROR) << "cannot remove the boot id, so the next start may report damage where data was "
                "never written: "
             << removed.message();
}

std::optional<BrokerEpoch> ReadEpochOfThisBoot(FileSystem& fs, const std::string& data_directory) {
  const std::string now = fs.BootId();
  const auto json = ReadSealedJson(fs, JoinPath(data_directory, kBootFile), kBootFileVersion);
  if (!json.ok()) {
    if (!absl::IsNotFound(json.status())) {
      LOG(WARNING) << "logs are recovered like after a power loss: " << json.status().message();
    }
    return std::nullopt;
  }
  const auto boot = json->find("boot_id");
  if (boot == json->end() || now.empty() || *boot != now) return std::nullopt;
  const auto epoch = json->find("broker_epoch");
  return BrokerEpoch(epoch != json->end() && epoch->is_number_integer() ? epoch->get<int64_t>()
                                                                        : 0);
}

}  // namespace conclave::log
