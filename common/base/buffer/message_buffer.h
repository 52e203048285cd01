#ifndef CONCLAVE_COMMON_BASE_BUFFER_MESSAGE_BUFFER_H_
#define CONCLAVE_COMMON_BASE_BUFFER_MESSAGE_BUFFER_H_

#include "common/base/buffer/buffer.h"

namespace google::protobuf {
class MessageLite;
}

namespace conclave {

// Serializes a protobuf message.
Buffer SerializeToBuffer(const google::protobuf::MessageLite& message);

// Parses a protobuf message. Returns false if the bytes are not a valid message; the contents of
// `message` are then undefined. Reads the slices one after the other without joining them.
bool ParseFromBuffer(const Buffer& buffer, google::protobuf::MessageLite* message);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUFFER_MESSAGE_BUFFER_H_
