#ifndef CONCLAVE_CONTROLLER_SERVER_METADATA_WATCHES_H_
#define CONCLAVE_CONTROLLER_SERVER_METADATA_WATCHES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/position.h"
#include "common/network/rpc/server.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {

// The streams on which brokers follow the committed metadata. A stream starts with the complete
// image, or with the batches after the position that the broker already has. Then it sends each
// batch when it is committed. Not thread-safe; must be used on the controller's executor.
class MetadataWatches {
 public:
  using Stream = TypedServerStream<v1::WatchMetadataRequest, v1::WatchMetadataResponse>;

  // Functions that read the controller's state.
  struct Source {
    std::function<const MetadataImage&()> image;
    // Returns the committed batches after a position, up to the position of the image. Returns
    // nullopt if the complete image must be sent instead, because the log does not have the
    // position or there are too many batches after it.
    std::function<std::optional<std::vector<v1::CommittedBatch>>(MetadataPosition)> since;
    std::function<LogIndex()> commit_index;
    // Returns true if the controller's metadata history includes the state that the HistoryMark
    // identifies.
    std::function<bool(const v1::HistoryMark&)> continues;
    // Returns the addresses of the voters.
    std::function<std::vector<std::string>()> controllers;
  };

  // A watch with more unsent bytes than this is closed. The broker then connects again. It gets the
  // batches that it lacks, or the complete image if there are too many.
  static constexpr size_t kMaxPendingBytes = 64 << 20;
  // If nothing else was sent for about this long, a watch sends a message without metadata.
  static constexpr Duration kKeepaliveInterval = Duration::Seconds(1);

  MetadataWatches(ClusterId cluster_id, Source source);
  ~MetadataWatches();

  // Starts a watch on a new stream. The broker's first message contains its position.
  void Accept(std::unique_ptr<Stream> stream);
  // Sends batches that were just applied to the image.
  void Committed(const std::vector<v1::CommittedBatch>& batches, MonotonicTime now);
  // Sends the keepalive messages. Call it about every kKeepaliveInterval.
  void Tick(MonotonicTime now);
  // Ends all watches with `why`. Used when this controller does not know whether its metadata is
  // current.
  void CloseAll(const absl::Status& why);

  size_t size() const { return watches_.size(); }

 private:
  class Watch;

  v1::WatchMetadataResponse NewResponse() const;

  const ClusterId cluster_id_;
  const Source source_;
  // The open watches by number. An ordered map keeps the simulation reproducible.
  std::map<uint64_t, std::unique_ptr<Watch>> watches_;
  uint64_t last_watch_ = 0;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METADATA_WATCHES_H_
