#include "tests/fuzz/files.h"

#include <glog/logging.h>

#include <nlohmann/json.hpp>

#include "broker/log/checkpoints/sealed_json.h"

namespace conclave::fuzz {

Files ReadFiles(FileSystem& fs, const std::string& directory) {
  Files files;
  const auto entries = fs.List(directory);
  for (const DirectoryEntry& entry : entries.value()) {
    const std::string path = JoinPath(directory, entry.name);
    files[path] = ReadWholeFile(fs, path, entry.size).value();
  }
  return files;
}

void WriteFiles(FileSystem& fs, const Files& files) {
  for (const auto& [path, bytes] : files) {
    if (!fs.Exists(ParentPath(path)).value()) CHECK(CreateDirectories(fs, ParentPath(path)).ok());
    CHECK(fs.Open(path, FileSystem::OpenMode::kCreateNew).value()->Append(Buffer(bytes)).ok());
  }
}

void CorruptFile(Mutator& mutator, Files& files) {
  auto& [path, bytes] = mutator.Pick(files);
  if (mutator.Below(8) != 7) return mutator.Corrupt(bytes);
  files.erase(std::string(path));
}

void ForgeFile(Mutator& mutator, Files& files) {
  auto& [path, bytes] = mutator.Pick(files);
  if (path.ends_with(".log")) return mutator.EditBatches(bytes);
  mutator.Maybe() ? mutator.Edit(bytes) : mutator.EditDecimal(bytes);
  auto json = nlohmann::json::parse(bytes, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object() || json.erase("crc32c") == 0) return;
  if (mutator.Below(4) == 3) {
    const nlohmann::json others[] = {nullptr, true, 0.5, "text", nlohmann::json::array()};
    nlohmann::json* value = &json;
    while (value->is_structured() && !value->empty() && (value == &json || mutator.Maybe()))
      value = &mutator.Pick(*value);
    if (value != &json) *value = mutator.Pick(others);
  }
  bytes = log::SealJson(1, std::move(json));
}

}  // namespace conclave::fuzz
