#ifndef CONCLAVE_COMMON_BASE_BUFFER_PAYLOAD_H_
#define CONCLAVE_COMMON_BASE_BUFFER_PAYLOAD_H_

#include <string>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/buffer/message_buffer.h"

// Support for messages that carry record batches. Such a message has a repeated field of parts, and
// each part has a payload field of type bytes. Protobuf's own code copies payloads when it parses
// or serializes a message. The functions below keep the payloads in the slices in which they
// arrived. The serialized form is the same.
namespace conclave {

// The field numbers of the parts in the message and of the payload in each part.
struct PayloadPath {
  int parts = 0;
  int payload = 0;
};

// Says which fields of a message type hold record batches. Each such type specializes it with
// `static constexpr PayloadPath kPath`.
template <class Message>
struct PayloadPathOf;

// A message together with the payloads of its parts, in order. The payload fields inside `message`
// are empty.
template <class Message>
struct WithPayloads {
  Message message;
  std::vector<Buffer> payloads;

  static auto descriptor() { return Message::descriptor(); }
};

// Splits a serialized message. `payloads` receives one payload for each part, empty if the part has
// none; `rest` receives the serialized message without them. Returns false if the bytes are not a
// protobuf message. This checks only what is needed to find the payloads; parsing `rest` checks the
// other fields.
bool DetachPayloads(const Buffer& wire, PayloadPath path, std::string* rest,
                    std::vector<Buffer>* payloads);

// Inserts payloads into a serialized message. The message must have exactly as many parts as there
// are payloads.
Buffer AttachPayloads(const std::string& rest, PayloadPath path,
                      const std::vector<Buffer>& payloads);

template <class Message>
bool ParseFromBuffer(const Buffer& buffer, WithPayloads<Message>* carrying) {
  std::string rest;
  return DetachPayloads(buffer, PayloadPathOf<Message>::kPath, &rest, &carrying->payloads) &&
         carrying->message.ParseFromString(rest);
}

template <class Message>
Buffer SerializeToBuffer(const WithPayloads<Message>& carrying) {
  return AttachPayloads(carrying.message.SerializeAsString(), PayloadPathOf<Message>::kPath,
                        carrying.payloads);
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUFFER_PAYLOAD_H_
