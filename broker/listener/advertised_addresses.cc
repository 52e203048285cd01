#include "broker/listener/advertised_addresses.h"

namespace conclave::broker {

void AdvertisedAddresses::Update(const MetadataImage& image) {
  feature_level_ = image.feature_level();
  metadata_index_ = image.position().index;
  const MutexLock lock(mutex_);
  if (brokers_ != image.brokers()) brokers_ = image.brokers();
}

std::optional<AdvertisedAddresses::Address> AdvertisedAddresses::Find(
    BrokerId broker, std::string_view listener) const {
  const MutexLock lock(mutex_);
  const auto found = brokers_.find(broker);
  if (found == brokers_.end() || found->second.EndpointOf(listener).empty()) return std::nullopt;
  return Address{found->second.EndpointOf(listener), found->second.rack};
}

void AdvertisedAddresses::Rewrite(v1::NodeHint& hint, std::string_view listener) const {
  const MutexLock lock(mutex_);
  const auto found = brokers_.find(BrokerId(hint.node_id()));
  if (found == brokers_.end() || found->second.endpoint != hint.endpoint()) return;
  hint.set_endpoint(found->second.EndpointOf(listener));
}

}  // namespace conclave::broker
