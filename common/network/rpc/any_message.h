#ifndef CONCLAVE_COMMON_NETWORK_RPC_ANY_MESSAGE_H_
#define CONCLAVE_COMMON_NETWORK_RPC_ANY_MESSAGE_H_

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/buffer/payload.h"

namespace conclave {

// The C++ type of a request or a response: a Protobuf message, or WithPayloads of one.
struct MessageType {
  template <class T>
  static MessageType Of() {
    if constexpr (requires { &T::payloads; }) {
      using Proto = decltype(T::message);
      return {&Proto::default_instance(), &PayloadPathOf<Proto>::kPath};
    } else {
      return {&T::default_instance(), nullptr};
    }
  }
  bool operator==(const MessageType&) const = default;

  const google::protobuf::Message* prototype;
  // Says which field of the message holds record batches; nullptr for a plain Protobuf message.
  const PayloadPath* payload_path;
};

// Owns a request or a response of any method. Code that only passes messages on uses this class, so
// that it is compiled once and not once for each method.
//
// Not thread-safe.
class AnyMessage {
 public:
  // Creates an empty message.
  explicit AnyMessage(MessageType type);
  AnyMessage(const AnyMessage& other);
  AnyMessage(AnyMessage&& other) noexcept;
  AnyMessage& operator=(AnyMessage&& other) noexcept;
  ~AnyMessage();

  template <class T>
  static AnyMessage Of(T message) {
    AnyMessage any(MessageType::Of<T>());
    any.Swap(message);
    return any;
  }
  // Moves the contents out. Ends the process if the message has another type.
  template <class T>
  T Take() {
    CheckType(MessageType::Of<T>());
    T message;
    Swap(message);
    return message;
  }
  // Returns the message as a `Proto`; nullptr if it has another type. `Proto` must not be a
  // WithPayloads type.
  template <class Proto>
  Proto* As() {
    return type_ == MessageType::Of<Proto>() ? static_cast<Proto*>(proto_.get()) : nullptr;
  }

  google::protobuf::Message& proto() { return *proto_; }
  const google::protobuf::Message& proto() const { return *proto_; }
  const std::vector<Buffer>& payloads() const { return payloads_; }
  // Returns the size of the message and its payloads, in bytes.
  size_t ByteSize() const;
  // The response's reservation in the client's memory budget; may be nullptr. Copies of the message
  // share the reservation.
  const std::shared_ptr<void>& memory() const { return memory_; }
  void set_memory(std::shared_ptr<void> memory) { memory_ = std::move(memory); }
  // Access the field `cluster_id`, which the message must have.
  std::string cluster_id() const;
  void set_cluster_id(std::string bytes);

  // Returns false if the bytes are not a message of this type.
  bool Parse(const Buffer& bytes);
  Buffer Serialize() const;

 private:
  template <class Proto>
  void Swap(Proto& other) {
    static_cast<Proto&>(*proto_).UnsafeArenaSwap(&other);
  }
  template <class Proto>
  void Swap(WithPayloads<Proto>& other) {
    Swap(other.message);
    payloads_.swap(other.payloads);
  }
  void CheckType(MessageType expected) const;

  MessageType type_;
  std::unique_ptr<google::protobuf::Message> proto_;
  std::vector<Buffer> payloads_;
  std::shared_ptr<void> memory_;
};

// Returns the error of `response`, or moves its message out.
template <class T>
absl::StatusOr<T> TakeResponse(absl::StatusOr<AnyMessage>& response) {
  if (!response.ok()) return response.status();
  return response->Take<T>();
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_ANY_MESSAGE_H_
