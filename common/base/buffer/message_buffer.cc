#include "common/base/buffer/message_buffer.h"

#include <glog/logging.h>
#include <google/protobuf/message_lite.h>

#include <string>

#include "common/base/buffer/buffer_input_stream.h"

namespace conclave {

Buffer SerializeToBuffer(const google::protobuf::MessageLite& message) {
  std::string bytes;
  CHECK(message.SerializeToString(&bytes)) << "a " << message.GetTypeName() << " over 2 GiB";
  return Buffer(std::move(bytes));
}

bool ParseFromBuffer(const Buffer& buffer, google::protobuf::MessageLite* message) {
  BufferInputStream in(buffer);
  return message->ParseFromZeroCopyStream(&in);
}

}  // namespace conclave
