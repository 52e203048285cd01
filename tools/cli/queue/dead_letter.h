#ifndef CONCLAVE_TOOLS_CLI_QUEUE_DEAD_LETTER_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_DEAD_LETTER_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/producer/producer_record.h"
#include "conclave/v1/records.pb.h"

namespace conclave::tools {

// A record of a topic for dead letters (KIP-1191). Every worker may write to that topic, so the
// record may be forged.
class DeadLetter {
 public:
  using Origin = std::pair<client::TopicPartition, Offset>;

  explicit DeadLetter(v1::Record record) : record_(std::move(record)) {}

  Offset offset() const { return Offset(record_.offset()); }
  bool IsOfGroup(const std::string& group) const;
  // Returns the position of the original record; nullopt if the headers are missing or malformed.
  std::optional<Origin> origin() const;

  // Returns the record to send back, or an error with the reason why there is none. origin() must
  // exist, and `original` is the record that its topic has there now. The letter's own contents are
  // used only with `trusts_copy`.
  absl::StatusOr<client::ProducerRecord> RecordToSend(const std::optional<v1::Record>& original,
                                                      bool trusts_copy) const;

 private:
  std::optional<std::string> Header(const char* name) const;

  v1::Record record_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_DEAD_LETTER_H_
