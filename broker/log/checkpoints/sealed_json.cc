#include "broker/log/checkpoints/sealed_json.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr char kChecksumKey[] = "crc32c";
constexpr char kVersionKey[] = "version";

std::string Canonical(const nlohmann::json& object) {
  return object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string Checksum(const nlohmann::json& object) {
  return absl::StrFormat("%08x", Crc32c(Canonical(object)));
}

// Conclave writes only integers into these files. The parser reads a number that exceeds 64 bits as
// a double, and converting that to an integer is undefined behaviour.
bool HasOnlyIntegers(const nlohmann::json& json) {
  return json.is_structured() ? std::all_of(json.begin(), json.end(), HasOnlyIntegers)
                              : !json.is_number_float();
}

absl::Status Damaged(const std::string& path, const std::string& how) {
  return MakeError(v1::STORAGE_ERROR, path, " is damaged: ", how);
}

}  // namespace

std::string SealJson(int version, nlohmann::json object) {
  object[kVersionKey] = version;
  object[kChecksumKey] = Checksum(object);
  return Canonical(object) + "\n";
}

absl::Status WriteSealedJson(FileSystem& fs, const std::string& path, int version,
                             nlohmann::json object) {
  return WriteFileAtomically(fs, path, SealJson(version, std::move(object)));
}

absl::StatusOr<nlohmann::json> ReadSealedJson(FileSystem& fs, const std::string& path,
                                              int version) {
  ASSIGN_OR_RETURN(const auto text, ReadWholeFile(fs, path, kMaxSealedJsonBytes));
  nlohmann::json object = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!object.is_object()) return Damaged(path, "it is not a JSON object");
  const auto checksum = object.find(kChecksumKey);
  if (checksum == object.end() || !checksum->is_string()) {
    return Damaged(path, "its checksum, crc32c, is missing");
  }
  const std::string stated = checksum->get<std::string>();
  object.erase(checksum);
  if (stated != Checksum(object)) return Damaged(path, "its checksum does not match");
  const auto stated_version = object.find(kVersionKey);
  if (stated_version == object.end() || !stated_version->is_number_integer() ||
      stated_version->get<int64_t>() != version) {
    return MakeError(v1::UNSUPPORTED_VERSION, path, " has version ",
                     stated_version == object.end() ? "none" : stated_version->dump(),
                     ", but this program supports only version ", version);
  }
  if (!HasOnlyIntegers(object)) return BadSealedJson(path, "a number is not a 64-bit integer");
  return object;
}

absl::Status BadSealedJson(const std::string& path, const std::string& what) {
  return Damaged(path, absl::StrCat("its checksum is correct, but ", what));
}

}  // namespace conclave::log
