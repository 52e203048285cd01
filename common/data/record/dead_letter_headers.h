#ifndef CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_
#define CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_

namespace conclave {

// The headers of a dead letter (KIP-1191). All values are text. They describe the original record.
// Headers of the original record that have this prefix are dropped.
inline constexpr char kDeadLetterHeaderPrefix[] = "__dlq.errors.";
inline constexpr char kDeadLetterTopicHeader[] = "__dlq.errors.topic";
inline constexpr char kDeadLetterPartitionHeader[] = "__dlq.errors.partition";
inline constexpr char kDeadLetterOffsetHeader[] = "__dlq.errors.offset";
inline constexpr char kDeadLetterGroupHeader[] = "__dlq.errors.group";
inline constexpr char kDeadLetterDeliveryCountHeader[] = "__dlq.errors.delivery.count";
inline constexpr char kDeadLetterMessageHeader[] = "__dlq.errors.message";
// Gives the reason why the original record's contents were not copied into the dead letter. It is
// absent if they were copied. Kafka has no such header.
inline constexpr char kDeadLetterNotCopiedHeader[] = "__dlq.errors.not.copied";

// The error that the worker has reported for the last attempt.
inline constexpr char kDeadLetterErrorHeader[] = "__dlq.errors.worker.error";
// Present if the original record was itself a dead letter. It lists the earlier origins, the first
// one first, as TOPIC:PARTITION:OFFSET with spaces between them.
inline constexpr char kDeadLetterOriginsHeader[] = "__dlq.errors.earlier.origins";

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_DEAD_LETTER_HEADERS_H_
