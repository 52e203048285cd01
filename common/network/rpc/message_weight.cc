#include "common/network/rpc/message_weight.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <cstdint>
#include <tuple>

#include "common/base/budget/request_weight.h"
#include "common/base/buffer/buffer_input_stream.h"

namespace conclave {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using WireFormat = google::protobuf::internal::WireFormatLite;

// The weight of a value that gets no result of its own: a record, a header or an unknown field.
constexpr size_t kPlainValueWeight = 64;
// The audit log needs this much to convert a number in a list to JSON.
constexpr size_t kBrokerIdWeight = 256;
// Maps hold settings. One with 55,000 entries has blocked a controller for a minute.
constexpr int kMaxMapEntries = 1000;

// Walks through one serialized message. Its methods return false if the message is malformed or too
// heavy.
class Scale {
 public:
  explicit Scale(const Buffer& bytes) : stream_(bytes), in_(&stream_) {
    std::ignore = in_.PushLimit(static_cast<int>(bytes.size()));
  }

  const MessageWeight& weight() const { return weight_; }

  // Reads up to the current limit of the input.
  bool AddMessage(const Descriptor& type, bool is_record) {
    const size_t items_before = items_;
    size_t longest_name = 0;
    int map_entries = 0;
    while (in_.BytesUntilLimit() > 0) {
      const uint32_t tag = in_.ReadTag();
      const FieldDescriptor* field = type.FindFieldByNumber(WireFormat::GetTagFieldNumber(tag));
      if (WireFormat::GetTagWireType(tag) != WireFormat::WIRETYPE_LENGTH_DELIMITED) {
        if (!AddNumber(field, tag)) return false;
        continue;
      }
      int length = 0;
      if (!in_.ReadVarintSizeAsInt(&length) || length > in_.BytesUntilLimit()) return false;
      if (field != nullptr && IsText(*field) && !field->is_repeated())
        longest_name = std::max(longest_name, static_cast<size_t>(length));
      if (field != nullptr && field->is_map() && ++map_entries > kMaxMapEntries)
        return Add(kMaxRequestWeight + 1);
      const auto outer = in_.PushLimit(length);
      if (!AddDelimited(field, length, is_record)) return false;
      in_.PopLimit(outer);
    }
    return Add((items_ - items_before) * WeightOfText(longest_name));
  }

 private:
  static bool IsText(const FieldDescriptor& field) {
    return field.cpp_type() == FieldDescriptor::CPPTYPE_STRING;
  }
  static WireFormat::WireType WireTypeOf(const FieldDescriptor& field) {
    return WireFormat::WireTypeForFieldType(static_cast<WireFormat::FieldType>(field.type()));
  }

  bool Add(size_t weight) { return (weight_.total += weight) <= kMaxRequestWeight; }
  bool AddForRecords(size_t weight) {
    weight_.has_records = true;
    return Add(weight);
  }
  bool AddItem() {
    ++items_;
    return Add(WeightOfItem(0));
  }

  bool AddNumber(const FieldDescriptor* field, uint32_t tag) {
    const auto wire_type = WireFormat::GetTagWireType(tag);
    if (wire_type == WireFormat::WIRETYPE_START_GROUP || !WireFormat::SkipField(&in_, tag))
      return false;
    if (field == nullptr || wire_type != WireTypeOf(*field)) return Add(kPlainValueWeight);
    if (!field->is_repeated()) return true;
    const bool is_item = field->name() == "partitions" || field->enum_type() != nullptr;
    return is_item ? AddItem() : Add(kBrokerIdWeight);
  }

  bool AddDelimited(const FieldDescriptor* field, int length, bool is_record) {
    const auto bytes = static_cast<size_t>(length);
    if (field != nullptr && field->is_packable()) {
      const uint32_t tag = WireFormat::MakeTag(field->number(), WireTypeOf(*field));
      while (in_.BytesUntilLimit() > 0) {
        if (!AddNumber(field, tag)) return false;
      }
      return true;
    }
    if (field == nullptr || WireTypeOf(*field) != WireFormat::WIRETYPE_LENGTH_DELIMITED)
      return Add(kPlainValueWeight + WeightOfText(bytes)) && in_.Skip(length);
    // A batch is never copied. A broker copies single records to build a batch.
    if (field->name() == "batch") return AddForRecords(bytes) && in_.Skip(length);
    is_record = is_record || field->name() == "records";
    if (is_record ? !AddForRecords(kPlainValueWeight) : field->is_repeated() && !AddItem())
      return false;
    if (IsText(*field))
      return (is_record ? AddForRecords(2 * bytes) : Add(WeightOfText(bytes))) && in_.Skip(length);
    if (!in_.IncrementRecursionDepth() || !AddMessage(*field->message_type(), is_record))
      return false;
    in_.DecrementRecursionDepth();
    return true;
  }

  BufferInputStream stream_;
  google::protobuf::io::CodedInputStream in_;
  MessageWeight weight_;
  size_t items_ = 0;
};

}  // namespace

std::optional<MessageWeight> WeighMessage(const Buffer& bytes, const Descriptor& type) {
  Scale scale(bytes);
  const bool is_complete = scale.AddMessage(type, /*is_record=*/false);
  if (!is_complete && scale.weight().total <= kMaxRequestWeight) return std::nullopt;
  return scale.weight();
}

}  // namespace conclave
