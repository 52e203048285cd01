#ifndef CONCLAVE_BROKER_SERVER_BROKER_READINESS_H_
#define CONCLAVE_BROKER_SERVER_BROKER_READINESS_H_

#include <functional>
#include <string>
#include <utility>

#include "broker/server/services/cluster_metadata.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Decides whether a broker serves clients, and explains why it does not. Not thread-safe.
class BrokerReadiness {
 public:
  // `on_serving` is called when is_serving() changes. `image` must outlive this object.
  BrokerReadiness(BrokerId self, const MetadataImage& image, std::function<void(bool)> on_serving)
      : image_(image), on_serving_(std::move(on_serving)), contact_{self, {}, false} {}

  // Reports what a controller has answered to a heartbeat.
  void OnReply(bool is_fenced, const std::string& reason);
  // Reports that the controllers have a metadata history that diverges from the metadata that this
  // broker has applied.
  void OnOtherHistory(const std::string& why);
  // Reports that this broker has answered its own request at its advertised address.
  void OnReachedItself() { has_reached_itself_ = true; }
  bool has_reached_itself() const { return has_reached_itself_; }
  // Returns what the broker knows about its contact with other nodes. Call Update() after modifying
  // the returned object.
  BrokerConnectivity& contact() { return contact_; }
  void Update();

  bool is_serving() const { return serving_; }
  bool is_unfenced() const { return is_unfenced_; }
  const std::string& fenced_reason() const { return fenced_reason_; }
  // Returns why the broker is not ready; empty if it serves clients. With `in_sync`, all its
  // replicas must also be in sync, and it must have answered at its advertised address.
  std::string WhyNotReady(bool in_sync) const;

 private:
  // Returns why clients should prefer other brokers; empty if this broker seems to be connected to
  // the cluster.
  std::string WhyCutOff() const;

  const MetadataImage& image_;
  const std::function<void(bool)> on_serving_;
  BrokerConnectivity contact_;
  bool is_unfenced_ = false;
  std::string fenced_reason_;
  bool serving_ = false;
  bool has_reached_itself_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BROKER_READINESS_H_
