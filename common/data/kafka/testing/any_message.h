#ifndef CONCLAVE_COMMON_DATA_KAFKA_TESTING_ANY_MESSAGE_H_
#define CONCLAVE_COMMON_DATA_KAFKA_TESTING_ANY_MESSAGE_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/data/kafka/message_type.h"
#include "common/data/kafka/testing/field_walker.h"

namespace conclave::kafka {

// A request, a response or an embedded message of any type, for tests and the fuzzer.
class AnyMessage {
 public:
  // Returns one message of each type, with default values, in the order of the definitions.
  static std::vector<std::unique_ptr<AnyMessage>> OfAllTypes();

  virtual ~AnyMessage() = default;

  virtual const MessageType& type() const = 0;
  virtual void Reset() = 0;
  virtual void Walk(FieldWalker& walker) = 0;

  // A frame includes the header. Write() uses the correlation id 7 and the client id "client".
  virtual absl::Status Read(int16_t version, const Buffer& frame) = 0;
  virtual Buffer Write(int16_t version) const = 0;

  // Reads arbitrary bytes. If they are a message, checks that it can be written and read back, and
  // that writing it again gives the same bytes. Returns false if that check fails.
  bool RejectsOrRoundTrips(int16_t version, const Buffer& frame);
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_TESTING_ANY_MESSAGE_H_
