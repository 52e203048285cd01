#include "raft/core/snapshot_receiver.h"

#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/bytes/crc32c.h"

namespace conclave::raft {

std::optional<Snapshot> SnapshotReceiver::Add(const v1::SnapshotChunk& chunk) {
  const std::tuple identity(chunk.prefix().index(), chunk.size(), chunk.checksum());
  if (std::exchange(identity_, identity) != identity) data_.clear();
  if (chunk.offset() == data_.size()) data_.append(chunk.data());
  if (data_.size() < chunk.size()) return std::nullopt;
  auto data = std::make_shared<const std::string>(std::exchange(data_, std::string()));
  if (Crc32c(*data) != chunk.checksum()) return std::nullopt;
  return Snapshot{*LogPrefix::FromProto(chunk.prefix()), std::move(data)};
}

}  // namespace conclave::raft
