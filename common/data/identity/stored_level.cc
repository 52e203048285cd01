#include "common/data/identity/stored_level.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr std::string_view kLevelKey = "level=";

std::string LevelFileOf(FeatureLevel level) {
  const std::string line = absl::StrCat(std::string(kLevelKey), level, "\n");
  return line + absl::StrFormat("crc32c=%08x\n", Crc32c(line));
}

}  // namespace

absl::StatusOr<FeatureLevel> ReadStoredLevel(FileSystem& fs, const std::string& directory,
                                             const Release& release) {
  const std::string path = JoinPath(directory, kLevelFileName);
  auto text = ReadWholeFile(fs, path, 4096);
  if (absl::IsNotFound(text.status())) text = LevelFileOf(kFirstLevel);
  if (!text.ok()) return text.status();
  FeatureLevel level = 0;
  if (text->starts_with(kLevelKey))
    std::from_chars(text->data() + kLevelKey.size(), text->data() + text->size(), level);
  if (*text != LevelFileOf(level)) {
    return MakeError(
        v1::STORAGE_ERROR,
        path + " is damaged. Nothing was changed. Copy the file from another node of the cluster");
  }
  RETURN_IF_ERROR(
      release.CheckSupports(level, "nothing was changed: the data directory " + directory));
  return level;
}

absl::Status WriteStoredLevel(FileSystem& fs, const std::string& directory, FeatureLevel level) {
  return WriteFileAtomically(fs, JoinPath(directory, kLevelFileName), LevelFileOf(level));
}

absl::Status StoredLevel::Load(const Release& release) {
  ASSIGN_OR_RETURN(stored_, ReadStoredLevel(fs_, directory_, release));
  return absl::OkStatus();
}

void StoredLevel::Raise(FeatureLevel level) {
  executor_.CheckCurrent();
  wanted_ = std::max(wanted_, level);
  WriteIfNeeded();
}

void StoredLevel::WriteIfNeeded() {
  if (wanted_ <= stored_ || std::exchange(is_writing_, true)) return;
  worker_.Post([this, level = wanted_] {
    const absl::Status result = WriteStoredLevel(fs_, directory_, level);
    executor_.Post([this, level, result] { OnWritten(level, result); });
  });
}

void StoredLevel::OnWritten(FeatureLevel level, const absl::Status& result) {
  failure_ = result;
  if (result.ok()) stored_ = level;
  executor_.PostAfter(Duration::Seconds(result.ok() ? 0 : 1), [this] {
    is_writing_ = false;
    WriteIfNeeded();
  });
  on_change_();
}

}  // namespace conclave
