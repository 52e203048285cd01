#ifndef CONCLAVE_BROKER_LISTENER_ADVERTISED_ADDRESSES_H_
#define CONCLAVE_BROKER_LISTENER_ADVERTISED_ADDRESSES_H_

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {

// The addresses that all brokers advertise on their listeners, the feature level, and the index of
// the last metadata change. It is a copy of a part of the metadata, for code that runs on any
// executor. Thread-safe.
class AdvertisedAddresses {
 public:
  struct Address {
    // host:port
    std::string endpoint;
    // Empty if the broker has no rack.
    std::string rack;
  };

  void Update(const MetadataImage& image);

  // Returns nullopt if the broker is unknown or has no listener with this name.
  std::optional<Address> Find(BrokerId broker, std::string_view listener) const;

  // Replaces the default address of a broker by its address for `listener`, or clears the address
  // if the broker has no such listener. A hint that names a controller stays unchanged.
  void Rewrite(v1::NodeHint& hint, std::string_view listener) const;

  FeatureLevel feature_level() const { return feature_level_; }
  LogIndex metadata_index() const { return metadata_index_; }

 private:
  mutable Mutex mutex_;
  std::map<BrokerId, Broker> brokers_ ABSL_GUARDED_BY(mutex_);
  std::atomic<FeatureLevel> feature_level_ = kFirstLevel;
  std::atomic<LogIndex> metadata_index_ = LogIndex(0);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_LISTENER_ADVERTISED_ADDRESSES_H_
