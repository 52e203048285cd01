#include "common/network/rpc/any_message.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include "common/base/buffer/message_buffer.h"

namespace conclave {
namespace {

const google::protobuf::FieldDescriptor* ClusterIdField(const google::protobuf::Message& message) {
  const auto* field = message.GetDescriptor()->FindFieldByName("cluster_id");
  CHECK(field != nullptr) << message.GetTypeName() << " has no field cluster_id";
  return field;
}

}  // namespace

AnyMessage::AnyMessage(MessageType type) : type_(type), proto_(type.prototype->New()) {}

AnyMessage::AnyMessage(const AnyMessage& other) : AnyMessage(other.type_) {
  proto_->CopyFrom(*other.proto_);
  payloads_ = other.payloads_;
  memory_ = other.memory_;
}

AnyMessage::AnyMessage(AnyMessage&& other) noexcept = default;
AnyMessage& AnyMessage::operator=(AnyMessage&& other) noexcept = default;
AnyMessage::~AnyMessage() = default;

size_t AnyMessage::ByteSize() const {
  size_t bytes = proto_->ByteSizeLong();
  for (const Buffer& payload : payloads_) bytes += payload.size();
  return bytes;
}

std::string AnyMessage::cluster_id() const {
  return proto_->GetReflection()->GetString(*proto_, ClusterIdField(*proto_));
}

void AnyMessage::set_cluster_id(std::string bytes) {
  proto_->GetReflection()->SetString(proto_.get(), ClusterIdField(*proto_), std::move(bytes));
}

bool AnyMessage::Parse(const Buffer& bytes) {
  if (type_.payload_path == nullptr) return ParseFromBuffer(bytes, proto_.get());
  std::string rest;
  return DetachPayloads(bytes, *type_.payload_path, &rest, &payloads_) &&
         proto_->ParseFromString(rest);
}

Buffer AnyMessage::Serialize() const {
  if (type_.payload_path == nullptr) return SerializeToBuffer(*proto_);
  return AttachPayloads(proto_->SerializeAsString(), *type_.payload_path, payloads_);
}

void AnyMessage::CheckType(MessageType expected) const {
  CHECK(type_ == expected) << "the message is a " << proto_->GetTypeName()
                           << (type_.payload_path == nullptr ? "" : " with payloads")
                           << ", but the code expects another type";
}

}  // namespace conclave
