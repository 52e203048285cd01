#ifndef CONCLAVE_COMMON_DATA_METADATA_COMPARABLE_H_
#define CONCLAVE_COMMON_DATA_METADATA_COMPARABLE_H_

namespace conclave {

// Gives a Protobuf message an operator ==. The message must have no map fields.
template <class Message>
struct Comparable {
  Message message;
  bool operator==(const Comparable& other) const {
    return message.SerializeAsString() == other.message.SerializeAsString();
  }
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_COMPARABLE_H_
