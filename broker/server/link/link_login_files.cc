#include "broker/server/link/link_login_files.h"

#include <memory>

#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"
#include "common/network/tls/pem_file.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr char kLoginFileName[] = "link-logins";

// The file has the CRC-32C of a v1::LinkLogins as four big-endian bytes, and then that message.
std::string WithChecksum(std::string_view message) {
  std::string bytes(4, '\0');
  StoreBigEndian(ExtendCrc32c(0, message), bytes.data());
  return bytes.append(message);
}

absl::Status LoadLoginFile(FileSystem& fs, const std::string& path,
                           LinkLoginFiles::Logins& logins) {
  ASSIGN_OR_RETURN(const bool exists, fs.Exists(path));
  if (!exists) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::string bytes, ReadWholeFile(fs, path, 256 << 20));
  v1::LinkLogins stored;
  if (bytes.size() < 4 || WithChecksum(bytes.substr(4)) != bytes ||
      !stored.ParseFromString(bytes.substr(4)))
    return MakeError(v1::STORAGE_ERROR, path + " is damaged");
  for (const auto& entry : stored.entries()) logins[entry.id()] = entry.login();
  return absl::OkStatus();
}

}  // namespace

absl::Status WriteSecretFile(FileSystem&, const std::string& path, std::string_view bytes) {
  return WritePemFiles({{path, std::string(bytes), /*is_secret=*/true}}, ExistingFile::kReplace);
}

LinkLoginFiles::Logins LinkLoginFiles::Load() const {
  Logins logins;
  for (const Directory& directory : directories_) {
    const absl::Status loaded =
        LoadLoginFile(directory.fs, JoinPath(directory.path, kLoginFileName), logins);
    LOG_IF(ERROR, !loaded.ok())
        << "cannot read the logins of links, so the broker asks the other brokers: "
        << Describe(loaded);
  }
  return logins;
}

Future<absl::Status> LinkLoginFiles::Store(const Logins& logins) const {
  v1::LinkLogins stored;
  for (const auto& [id, login] : logins) {
    v1::LinkLogins::Entry& entry = *stored.add_entries();
    entry.set_id(id);
    *entry.mutable_login() = login;
  }
  const Future<absl::Status>::Promise result;
  // The number of writes whose result still matters.
  const auto open = std::make_shared<size_t>(directories_.size());
  for (const Directory& directory : directories_) {
    directory.background.Post(
        [this, &directory, result, open, bytes = WithChecksum(stored.SerializeAsString())] {
          const absl::Status written =
              write_(directory.fs, JoinPath(directory.path, kLoginFileName), bytes);
          LOG_IF(ERROR, !written.ok()) << "cannot store the logins of links: " << Describe(written);
          executor_.Post([result, open, written] {
            if (*open == 0) return;
            *open = written.ok() ? 0 : *open - 1;
            if (*open == 0) result.Set(written);
          });
        });
  }
  return result.future();
}

}  // namespace conclave::broker
