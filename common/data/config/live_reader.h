#ifndef CONCLAVE_COMMON_DATA_CONFIG_LIVE_READER_H_
#define CONCLAVE_COMMON_DATA_CONFIG_LIVE_READER_H_

#include <cstddef>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

#include "common/base/types/time.h"
#include "common/data/config/setting.h"

namespace conclave {

// Copies the settings that can change at run time into the typed fields of a node's configuration.
// A node can therefore use one function to read both its file and the metadata. Not thread-safe.
class LiveReader {
 public:
  // Returns a reader that sets every field, to the default if `settings` have no value.
  static LiveReader ForFile(Settings settings) { return LiveReader(std::move(settings), true); }
  // Returns a reader that sets only the fields for which `stored` has a value. It ignores values
  // that this version does not accept. `schema` must outlive the reader.
  static LiveReader ForMetadata(const SettingsSchema& schema, const SettingMap& stored);

  void operator()(const char* key, Duration& field);
  void operator()(const char* key, bool& field);
  void operator()(const char* key, std::string& field);
  template <class Integer>
  void operator()(const char* key, Integer& field) {
    static_assert(std::is_integral_v<Integer>);
    if (Reads(key)) field = static_cast<Integer>(settings_.Integer(key));
  }

  // Ends the process if the schema has a dynamic setting that was not read.
  void CheckComplete() const;

 private:
  LiveReader(Settings settings, bool with_defaults)
      : settings_(std::move(settings)), with_defaults_(with_defaults) {}
  bool Reads(const char* key);

  Settings settings_;
  bool with_defaults_;
  std::set<std::string> read_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_LIVE_READER_H_
