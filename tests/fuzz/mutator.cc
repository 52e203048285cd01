#include "tests/fuzz/mutator.h"

#include <absl/strings/numbers.h>
#include <glog/logging.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <vector>

#include "common/data/record/batch_header.h"

namespace conclave::fuzz {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// These two functions append the value if the field is repeated.
void SetNumber(Message& message, const FieldDescriptor* field, int64_t number) {
  const auto type = field->cpp_type();
  if (type == FieldDescriptor::CPPTYPE_BOOL) number &= 1;
  if (type == FieldDescriptor::CPPTYPE_UINT32) number = static_cast<uint32_t>(number);
  if (type == FieldDescriptor::CPPTYPE_INT32 || type == FieldDescriptor::CPPTYPE_ENUM)
    number = static_cast<int32_t>(number);
  const std::string text = type == FieldDescriptor::CPPTYPE_UINT64
                               ? std::to_string(static_cast<uint64_t>(number))
                               : std::to_string(number);
  CHECK(google::protobuf::TextFormat::ParseFieldValueFromString(text, field, &message));
}

void SetBytes(Message& message, const FieldDescriptor* field, std::string bytes) {
  // Protobuf refuses a string that is not UTF-8, before our code sees it.
  if (field->type() == FieldDescriptor::TYPE_STRING) {
    for (char& byte : bytes) byte &= 0x7f;
  }
  if (field->is_repeated()) return message.GetReflection()->AddString(&message, field, bytes);
  message.GetReflection()->SetString(&message, field, bytes);
}

// Returns 0 if the text is not an integer.
int64_t NumberIn(const std::string& text) {
  int64_t number = 0;
  return absl::SimpleAtoi(text, &number) ? number : 0;
}

void EditHeader(Mutator& mutator, BatchHeader& header) {
  const auto edit = [&]<class T>(T& field) { field = static_cast<T>(mutator.Number(field)); };
  const auto edit_typed = [&]<class T>(T& field) {
    auto value = field.value();
    edit(value);
    field = T(value);
  };
  switch (mutator.Below(11)) {
    case 0:
      return edit_typed(header.base_offset);
    case 1:
      return edit_typed(header.leader_epoch);
    case 2:
      return edit_typed(header.producer_id);
    case 3:
      return edit_typed(header.producer_epoch);
    case 4:
      return edit(header.length);
    case 5:
      return edit(header.attributes);
    case 6:
      return edit(header.last_offset_delta);
    case 7:
      return edit(header.base_timestamp_ms);
    case 8:
      return edit(header.max_timestamp_ms);
    case 9:
      return edit(header.base_sequence);
    default:
      return edit(header.count);
  }
}

}  // namespace

std::string_view Mutator::Take(size_t bytes) {
  const std::string_view taken = rest_.substr(0, bytes);
  rest_.remove_prefix(taken.size());
  return taken;
}

uint64_t Mutator::TakeNumber(size_t bytes) {
  uint64_t number = 0;
  for (const char byte : Take(bytes)) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

size_t Mutator::Below(size_t limit) { return TakeNumber(limit <= 256 ? 1 : 2) % limit; }

int64_t Mutator::Number(int64_t old) {
  if (Below(8) == 7) return static_cast<int64_t>(TakeNumber(8));
  const int64_t bases[] = {old, old, old, 0, 0, INT16_MAX, INT32_MAX, int64_t{1} << 44, INT64_MAX};
  const auto base = static_cast<uint64_t>(Pick(bases));
  const uint64_t distance = Below(Maybe() ? 128 : 3);
  return static_cast<int64_t>(Maybe() ? base - distance : base + distance);
}

void Mutator::Corrupt(std::string& bytes) {
  const size_t kind = Below(4);
  const size_t at = Below(bytes.size() + 1);
  if (kind == 3) return bytes.resize(Maybe() ? at : bytes.size() + at);
  const size_t end = std::min(bytes.size(), at + (kind == 0 ? 1 : Below(16)));
  for (size_t i = at; i < end; ++i)
    bytes[i] = kind == 2 ? 0 : static_cast<char>(bytes[i] ^ Below(256));
}

void Mutator::Edit(std::string& bytes) {
  if (!Maybe()) return Corrupt(bytes);
  const size_t size = Below(48);
  const std::string added =
      Maybe() ? bytes.substr(Below(bytes.size() + 1), size) : std::string(Take(size));
  const size_t at = Below(bytes.size() + 1);
  bytes.replace(at, Below(48), added);
}

void Mutator::EditBatches(std::string& batches) {
  std::vector<std::string_view> all;
  for (std::string_view rest = batches; rest.size() >= kBatchHeaderBytes;) {
    const auto size = static_cast<size_t>(ParseBatchHeader(rest).size_bytes());
    if (size < kBatchHeaderBytes || size > rest.size()) break;
    all.push_back(rest.substr(0, size));
    rest.remove_prefix(size);
  }
  if (all.empty()) return Edit(batches);
  const std::string_view old = Pick(all);
  BatchHeader header = ParseBatchHeader(old);
  std::string batch(old.substr(kBatchHeaderBytes));
  if (Maybe()) Edit(batch);
  batch.insert(0, kBatchHeaderBytes, '\0');
  header.length = static_cast<int32_t>(batch.size() - kBatchOverheadBytes);
  for (size_t edits = Below(3); edits > 0; --edits) EditHeader(*this, header);
  WriteBatchHeader(header, batch.data());
  StoreBigEndian(ComputeBatchCrc(std::string_view(batch)), &batch[kBatchCrcAt]);
  batches.replace(old.data() - batches.data(), old.size(), batch);
}

void Mutator::EditDecimal(std::string& text) {
  constexpr char kDigits[] = "-0123456789";
  const size_t at = text.find_first_of(kDigits, Below(text.size() + 1));
  if (at == std::string::npos) return;
  const size_t size = text.find_first_not_of(kDigits, at) - at;
  text.replace(at, size, std::to_string(Number(NumberIn(text.substr(at, size)))));
}

void Mutator::Edit(Message& message) {
  const auto& type = *message.GetDescriptor();
  if (type.field_count() == 0) return;
  const Field* field = type.field(static_cast<int>(Below(type.field_count())));
  // Another member of a oneof would replace the valid data.
  if (const auto* oneof = field->containing_oneof();
      oneof && message.GetReflection()->HasOneof(message, oneof))
    field = message.GetReflection()->GetOneofFieldDescriptor(message, oneof);
  const size_t kind = Below(8);
  if (kind == 7) return message.GetReflection()->ClearField(&message, field);
  kind == 6 ? FillField(message, field) : EditField(message, field);
}

void Mutator::EditField(Message& message, const Field* field) {
  const auto& fields = *message.GetReflection();
  const bool is_list = field->is_repeated();
  if (is_list && fields.FieldSize(message, field) == 0) return FillField(message, field);
  const int index = is_list ? static_cast<int>(Below(fields.FieldSize(message, field))) : -1;
  if (field->cpp_type() == Field::CPPTYPE_MESSAGE) {
    if (!is_list) return Edit(*fields.MutableMessage(&message, field));
    Message& element = *fields.MutableRepeatedMessage(&message, field, index);
    if (Below(4) == 3) fields.AddMessage(&message, field)->CopyFrom(element);
    return Edit(element);
  }
  std::string text;
  if (field->cpp_type() == Field::CPPTYPE_STRING) {
    text = is_list ? fields.GetRepeatedString(message, field, index)
                   : fields.GetString(message, field);
    if (field->name() == "batches") {
      EditBatches(text);
    } else {
      Maybe() ? EditDecimal(text) : Edit(text);
    }
    return SetBytes(message, field, text);
  }
  google::protobuf::TextFormat::PrintFieldValueToString(message, field, index, &text);
  SetNumber(message, field, Number(NumberIn(text)));
}

void Mutator::Fill(Message& message) {
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    const Field* field = message.GetDescriptor()->field(i);
    if (const auto* oneof = field->real_containing_oneof()) {
      if (field == oneof->field(0))
        FillField(message, oneof->field(static_cast<int>(Below(oneof->field_count()))));
    } else if (Below(4) != 3) {
      FillField(message, field);
    }
  }
}

void Mutator::FillField(Message& message, const Field* field) {
  const auto& fields = *message.GetReflection();
  if (field->cpp_type() == Field::CPPTYPE_MESSAGE) {
    Fill(*(field->is_repeated() ? fields.AddMessage(&message, field)
                                : fields.MutableMessage(&message, field)));
  } else if (field->cpp_type() == Field::CPPTYPE_STRING) {
    SetBytes(message, field, field->type() == Field::TYPE_BYTES ? kSampleId : "name");
  } else {
    SetNumber(message, field, Below(4) == 3 ? Number(1) : 1);
  }
}

}  // namespace conclave::fuzz
