#include "common/data/kafka/testing/any_message.h"

#include <type_traits>

#include "common/data/kafka/frame.h"
#include "common/data/kafka/testing/reflection.h"

namespace conclave::kafka {
namespace {

template <typename Message>
class TypedMessage final : public AnyMessage {
 public:
  const MessageType& type() const override { return Message::kType; }
  void Reset() override { message_ = Message(); }
  void Walk(FieldWalker& walker) override { ForEachField(message_, walker); }

  absl::Status Read(int16_t version, const Buffer& frame) override {
    if constexpr (kIsRequest) {
      Reader in(frame);
      RequestHeader header;
      absl::Status status = ReadRequestHeader(in, header);
      return status.ok() ? ReadMessage(in, version, message_) : status;
    } else if constexpr (kHasKey) {
      int32_t correlation_id = 0;
      return ReadResponse(frame, version, correlation_id, message_);
    } else {
      return ReadEmbedded(frame.ToString(), message_);
    }
  }

  Buffer Write(int16_t version) const override {
    if constexpr (kIsRequest) {
      return WriteRequest({.api_version = version, .correlation_id = 7, .client_id = "client"},
                          message_);
    } else if constexpr (kHasKey) {
      return WriteResponse(version, 7, message_);
    } else {
      return Buffer(WriteEmbedded(version, message_));
    }
  }

 private:
  static constexpr bool kIsRequest = requires { typename Message::Response; };
  static constexpr bool kHasKey = requires { Message::kKey; };

  Message message_;
};

}  // namespace

std::vector<std::unique_ptr<AnyMessage>> AnyMessage::OfAllTypes() {
  std::vector<std::unique_ptr<AnyMessage>> messages;
  ForEachMessage([&]<typename Message>(std::type_identity<Message>) {
    // make_unique() for each of the types would make this file much slower to compile.
    messages.emplace_back().reset(new TypedMessage<Message>());
  });
  return messages;
}

bool AnyMessage::RejectsOrRoundTrips(int16_t version, const Buffer& frame) {
  if (!Read(version, frame).ok()) return true;
  const Buffer written = Write(version);
  return Read(version, written).ok() && Write(version).ToString() == written.ToString();
}

}  // namespace conclave::kafka
