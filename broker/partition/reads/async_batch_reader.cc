#include "broker/partition/reads/async_batch_reader.h"

#include <utility>

#include "common/base/error/status_macros.h"

namespace conclave::broker {

absl::StatusOr<std::optional<log::LogRead>> AsyncBatchReader::Read(const Replica& replica,
                                                                   const ReadClient& client,
                                                                   Offset from, size_t max_bytes,
                                                                   Offset limit) {
  if (read_ != nullptr && from_ == from) {
    if (!read_->is_done()) return std::nullopt;
    auto result = std::exchange(read_, nullptr)->Take(replica);
    if (result && !result->ok()) return result->status();
    // The limit may have changed since. An empty result may be due to a lower one.
    if (result && (*result)->next_offset > from && (*result)->next_offset <= limit) {
      return **std::move(result);
    }
    if (result && limit_ == limit) return **std::move(result);
  }
  read_.reset();
  ASSIGN_OR_RETURN(auto recent, replica.reader().ReadFromMemory(from, max_bytes, limit));
  if (recent) return recent;
  ASSIGN_OR_RETURN(log::LogReader reader, replica.reader().BeginRead(from, max_bytes, limit));
  from_ = from;
  limit_ = limit;
  read_ = std::make_unique<FileRead<log::LogRead>>(
      scheduler_, client, replica, std::move(reader),
      [max_bytes](log::LogReader& files) { return files.Read(max_bytes); }, on_ready_);
  return std::nullopt;
}

}  // namespace conclave::broker
