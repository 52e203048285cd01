#ifndef CONCLAVE_COMMON_DATA_KAFKA_FRAME_H_
#define CONCLAVE_COMMON_DATA_KAFKA_FRAME_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/data/kafka/api_key.h"
#include "common/data/kafka/message_type.h"
#include "common/data/kafka/reader.h"
#include "common/data/kafka/writer.h"

// Reads and writes the messages in common/data/kafka/messages. Here, a frame is a header and a
// message without the 4-byte length before them; the transport adds and removes the length.
//
// The functions that read return InvalidArgument for bytes that they cannot decode. The error names
// the message, the version and the field. Like Kafka, they ignore bytes after the end of a message.
//
// The functions that write leave out the fields that the version lacks. The caller must choose a
// version that the definition has; any other version gives the layout of the nearest one.

namespace conclave::kafka {

struct RequestHeader {
  int16_t api_key = 0;
  int16_t api_version = 0;
  int32_t correlation_id = 0;
  std::optional<std::string> client_id{};
};

namespace frame_internal {
absl::Status BeginMessage(Reader& in, const MessageType& type, int16_t version);
absl::Status EndMessage(const Reader& in, const MessageType& type, int16_t version);
absl::Status ReadResponseHeader(Reader& in, ApiKey key, const MessageType& type, int16_t version,
                                int32_t& correlation_id);
absl::Status ReadEmbeddedVersion(Reader& in, const MessageType& type, int16_t& version);
void WriteRequestHeader(Writer& out, ApiKey key, bool flexible, const RequestHeader& header);
void WriteResponseHeader(Writer& out, ApiKey key, int32_t correlation_id);

template <typename Message>
Buffer FinishWith(Writer& out, int16_t version, const Message& message) {
  WriteFields(out, std::clamp(version, Message::kType.min_version, Message::kType.max_version),
              message);
  return std::move(out).Finish();
}
}  // namespace frame_internal

// Reads the header at the start of a request. An unknown key or version is not an error, but the
// layout after the correlation id is then uncertain. In that case `in` stops there, and the client
// id is set only if a well-formed one follows.
absl::Status ReadRequestHeader(Reader& in, RequestHeader& header);

// Reads the message after a header, and replaces `message` with it. Fields that the version lacks
// get their defaults. Records in `message` share the memory of the frame.
template <typename Message>
absl::Status ReadMessage(Reader& in, int16_t version, Message& message) {
  absl::Status status = frame_internal::BeginMessage(in, Message::kType, version);
  if (!status.ok()) return status;
  message = Message();
  ReadFields(in, version, message);
  return frame_internal::EndMessage(in, Message::kType, version);
}

// Reads the response to a request of `version`.
template <typename Response>
absl::Status ReadResponse(const Buffer& frame, int16_t version, int32_t& correlation_id,
                          Response& response) {
  Reader in(frame);
  absl::Status status = frame_internal::ReadResponseHeader(in, Response::kKey, Response::kType,
                                                           version, correlation_id);
  return status.ok() ? ReadMessage(in, version, response) : status;
}

// Returns the frame of a request. The key comes from `Request`; `header.api_key` is ignored.
template <typename Request>
Buffer WriteRequest(const RequestHeader& header, const Request& request) {
  Writer out(/*flexible=*/false);
  frame_internal::WriteRequestHeader(out, Request::kKey,
                                     Request::kType.IsFlexible(header.api_version), header);
  return frame_internal::FinishWith(out, header.api_version, request);
}

// Returns the frame of the response to a request of `version`.
template <typename Response>
Buffer WriteResponse(int16_t version, int32_t correlation_id, const Response& response) {
  Writer out(Response::kType.IsFlexible(version));
  frame_internal::WriteResponseHeader(out, Response::kKey, correlation_id);
  return frame_internal::FinishWith(out, version, response);
}

// Reads a message of messages/consumer_protocol.h, which begins with its own version. Newer
// versions only append fields, so the function reads them as the newest version that it knows.
template <typename Message>
absl::Status ReadEmbedded(std::string_view bytes, Message& message) {
  Reader in{Buffer(std::string(bytes))};
  int16_t version = 0;
  absl::Status status = frame_internal::ReadEmbeddedVersion(in, Message::kType, version);
  return status.ok() ? ReadMessage(in, version, message) : status;
}

// Returns a message of messages/consumer_protocol.h with its version before it.
template <typename Message>
std::string WriteEmbedded(int16_t version, const Message& message) {
  Writer out(/*flexible=*/false);
  out.Fixed(version);
  return frame_internal::FinishWith(out, version, message).ToString();
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_FRAME_H_
