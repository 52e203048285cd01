#ifndef CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_H_
#define CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/producer/producer_record.h"
#include "conclave/v1/records.pb.h"

namespace conclave::tools {

// A record of a topic for dead letters (KIP-1191). Every consumer of the share group may write to
// that topic, so the record may be forged.
class DeadLetter {
 public:
  using Origin = std::pair<client::TopicPartition, Offset>;

  explicit DeadLetter(v1::Record record) : record_(std::move(record)) {}

  Offset offset() const { return Offset(record_.offset()); }
  const v1::Record& record() const { return record_; }
  // Returns the text by which an operator selects this letter: PARTITION:OFFSET.
  std::string IdIn(PartitionIndex partition) const {
    return ToString(partition) + ":" + ToString(offset());
  }
  // Returns the error of the worker, or else the reason of the broker.
  std::string Error() const;
  // Returns the number of deliveries; 0 if the header is missing or malformed.
  int32_t Attempts() const;
  bool IsOfGroup(const std::string& group) const;
  // Returns the position of the original record; nullopt if the headers are missing or malformed.
  std::optional<Origin> origin() const;

  // Returns the record to send back to the original topic, or the reason why that is impossible.
  // `original` is the record now stored at origin(), which must be set. The dead letter's own
  // contents may be forged, so they are used only if `trusts_copy` is true.
  absl::StatusOr<client::ProducerRecord> RecordToSend(const std::optional<v1::Record>& original,
                                                      bool trusts_copy) const;

 private:
  std::optional<std::string> Header(const char* name) const;

  v1::Record record_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_DEAD_LETTER_H_
