#include "raft/core/snapshot_sender.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/bytes/crc32c.h"

namespace conclave::raft {

SnapshotSender::SnapshotSender(Snapshot snapshot)
    : snapshot_(std::move(snapshot)), checksum_(Crc32c(*snapshot_.data)) {}

v1::SnapshotChunk SnapshotSender::Next(uint64_t round, size_t max_bytes) {
  v1::SnapshotChunk chunk;
  *chunk.mutable_prefix() = snapshot_.prefix.ToProto();
  chunk.set_size(snapshot_.data->size());
  chunk.set_checksum(checksum_);
  chunk.set_offset(offset_);
  chunk.set_round(round);
  if (std::exchange(is_requested_, false)) {
    chunk.set_data(snapshot_.data->substr(offset_, std::max<size_t>(max_bytes, 1)));
    sent_round_ = round;
  }
  return chunk;
}

void SnapshotSender::Handle(const v1::SnapshotProgress& progress) {
  if (LogIndex(progress.index()) != index() || progress.received() >= snapshot_.data->size())
    return;
  // An answer to a later heartbeat shows that the last chunk was lost. Other answers without
  // progress are only late.
  const bool is_later = !sent_round_ || progress.round() > *sent_round_;
  if (progress.received() <= offset_ && !is_later) return;
  offset_ = progress.received();
  is_requested_ = true;
}

}  // namespace conclave::raft
