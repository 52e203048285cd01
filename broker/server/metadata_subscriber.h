#ifndef CONCLAVE_BROKER_SERVER_METADATA_SUBSCRIBER_H_
#define CONCLAVE_BROKER_SERVER_METADATA_SUBSCRIBER_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/rpc/transfer_meter.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

using MetadataWatch = ReconnectingStream<v1::WatchMetadataRequest, v1::WatchMetadataResponse>;

// Keeps an image of the cluster's metadata up to date. It watches one controller, which need not be
// the active one. The controller first sends the whole image or the batches that are missing here,
// and then each new batch.
//
// The image never goes back to an earlier state: a new watch resumes at the position of the image,
// and a controller that has not reached this position refuses the watch.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped. All references must
// outlive it.
class MetadataSubscriber : private MetadataWatch::Handler {
 public:
  struct Options {
    ClusterId cluster_id;
    BrokerId broker_id;
    // The configured endpoints of controllers.
    std::vector<std::string> controllers;
  };

  struct Events {
    // Called after the image has changed.
    std::function<void(const MetadataDelta&)> on_change;
    // Called when an update is malformed, contradicts the image, or has a record type that this
    // version does not know. The process must end.
    std::function<void(const absl::Status&)> on_corrupt;
    // Called when the addresses of the voters have changed. May be empty.
    std::function<void()> on_voters = {};
  };

  // The broker switches to the next controller if the current one sends nothing for this time.
  // Controllers send at least one message every second.
  static constexpr Duration kSilenceLimit = Duration::Seconds(3);
  // The broker switches to the next controller if the image stays behind the active controller's
  // commit index for this time. This finds a controller that still sends messages but receives no
  // new metadata.
  static constexpr Duration kMaxTimeBehind = Duration::Seconds(1);

  // `random` adds jitter to the backoff between attempts to watch a controller.
  MetadataSubscriber(Options options, Events events, Transport& transport, Executor& executor,
                     const Random& random);
  ~MetadataSubscriber() override;

  // Starts to watch a controller. `applied` marks the newest metadata that the broker applied
  // before its restart; the first image is at least that new. `voters` are the controller addresses
  // known before the restart.
  void Start(const HistoryMark& applied = {}, std::vector<std::string> voters = {});

  // The addresses of the voters, as the controllers have last reported them.
  const std::vector<std::string>& voters() const { return voters_; }
  const MetadataImage& image() const { return image_; }
  // Reports the commit index of the active controller, which heartbeats return.
  void SetActiveCommitIndex(LogIndex index);
  // Gets the metadata from the controller at `endpoint` from now on. Call it if the machine of the
  // current controller may be dead, and pass a controller that has just answered.
  void SwitchTo(const std::string& endpoint);

 private:
  void OnMayOpen() override;
  void OnMessage(v1::WatchMetadataResponse response) override;
  void OnClosed(absl::Status status) override;

  // Ends the watch and starts one on the next controller after a pause.
  void LeaveController(const absl::Status& why);
  // Starts the timer for kMaxTimeBehind if the image is behind, and stops it if it is not.
  void UpdateBehindTimer();
  void ArmBehindTimer(TransferMeter meter, Duration wait);
  void StopBehindTimer();

  const Options options_;
  const Events events_;
  Executor& executor_;
  // The controller to watch. It is not shared with callers that need the active controller.
  EndpointChooser controllers_;
  MetadataWatch watch_;
  HistoryMark applied_;
  std::vector<std::string> voters_;
  MetadataImage image_;
  LogIndex active_commit_index_;
  // The timer for leaving a controller that lags. It is set while the watch is open and the image
  // is behind `active_commit_index_`.
  std::optional<TimerId> behind_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METADATA_SUBSCRIBER_H_
