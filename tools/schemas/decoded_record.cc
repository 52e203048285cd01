#include "tools/schemas/decoded_record.h"

#include <nlohmann/json.hpp>

#include "common/base/error/error.h"

namespace conclave::tools::schemas {

bool IsFaultOfRecord(const absl::Status& error) {
  return ErrorCodeOf(error) == v1::INVALID_RECORD || ErrorCodeOf(error) == v1::RESOURCE_NOT_FOUND;
}

RecordView DecodedRecord::AppliedTo(const RecordView& record) const {
  RecordView view = record;
  if (key && key->status.ok()) view.key = key->json;
  if (value && value->status.ok()) view.value = value->json;
  return view;
}

bool DecodedRecord::Matches(const RecordFilter& filter, const RecordView& record) const {
  RecordView view = AppliedTo(record);
  if (filter.Matches(view)) return true;
  if (!key || !key->json.starts_with('"')) return false;
  const auto text = nlohmann::json::parse(key->json, nullptr, /*allow_exceptions=*/false);
  if (!text.is_string()) return false;
  view.key = text.get_ref<const std::string&>();
  return filter.Matches(view);
}

}  // namespace conclave::tools::schemas
