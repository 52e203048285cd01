#ifndef CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_
#define CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_

namespace conclave {

// The headers of a dead letter (KIP-1191). All values are text. They describe the original record,
// and replace its own headers with this prefix.
inline constexpr char kDeadLetterHeaderPrefix[] = "__dlq.errors.";
inline constexpr char kDeadLetterTopicHeader[] = "__dlq.errors.topic";
inline constexpr char kDeadLetterPartitionHeader[] = "__dlq.errors.partition";
inline constexpr char kDeadLetterOffsetHeader[] = "__dlq.errors.offset";
inline constexpr char kDeadLetterGroupHeader[] = "__dlq.errors.group";
inline constexpr char kDeadLetterDeliveryCountHeader[] = "__dlq.errors.delivery.count";
inline constexpr char kDeadLetterMessageHeader[] = "__dlq.errors.message";
// Only a dead letter without the contents of its record has this header, which gives the reason.
// Kafka has no such header.
inline constexpr char kDeadLetterNotCopiedHeader[] = "__dlq.errors.not.copied";

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_
