#include "common/data/config/live_reader.h"

#include <glog/logging.h>

namespace conclave {

LiveReader LiveReader::ForMetadata(const SettingsSchema& schema, const SettingMap& stored) {
  Settings settings(schema);
  for (const auto& [key, value] : stored) {
    // The metadata also has the settings of other kinds of nodes.
    if (schema.Find(key) == nullptr) continue;
    const absl::Status accepted = settings.Set(key, value);
    LOG_IF(WARNING, !accepted.ok())
        << "this node ignores a setting of the cluster: " << accepted.message();
  }
  return LiveReader(std::move(settings), false);
}

bool LiveReader::Reads(const char* key) {
  CHECK(CHECK_NOTNULL(settings_.schema().Find(key))->scope != SettingScope::kFile) << key;
  read_.insert(key);
  return with_defaults_ || settings_.IsGiven(key);
}

void LiveReader::operator()(const char* key, Duration& field) {
  if (!Reads(key)) return;
  field =
      settings_.Milliseconds(key) * (settings_.schema().Find(key)->unit == "minutes" ? 60'000 : 1);
}

void LiveReader::operator()(const char* key, bool& field) {
  if (Reads(key)) field = settings_.Boolean(key);
}

void LiveReader::operator()(const char* key, std::string& field) {
  if (Reads(key)) field = *settings_.Text(key);
}

void LiveReader::CheckComplete() const {
  for (const SettingDefinition& definition : settings_.schema().definitions()) {
    CHECK(definition.scope == SettingScope::kFile || read_.contains(definition.key))
        << "nothing reads the setting " << definition.key;
  }
}

}  // namespace conclave
