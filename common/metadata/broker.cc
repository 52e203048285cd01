#include "common/metadata/broker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/config/listener.h"
#include "common/error/error.h"

namespace conclave {
namespace {

absl::Status InvalidRegistration(const v1::RegisterBrokerRecord& record, std::string why) {
  return MakeError(v1::CORRUPT_MESSAGE, absl::StrCat("registration of broker ", record.broker_id(),
                                                     ": ", std::move(why)));
}

}  // namespace

bool Broker::HasDirectory(DirectoryId directory) const {
  return std::find(directories.begin(), directories.end(), directory) != directories.end();
}

const std::string& Broker::EndpointOf(std::string_view listener) const {
  static const auto* const kNone = new std::string;
  if (listener.empty() || listener == kDefaultListener) return endpoint;
  const auto found = listeners.find(listener);
  return found == listeners.end() ? *kNone : found->second.endpoint;
}

v1::RegisterBrokerRecord ToRegistration(const Broker& broker) {
  v1::RegisterBrokerRecord record;
  record.set_broker_id(broker.id.value());
  record.set_incarnation_id(broker.incarnation.ToBytes());
  record.set_endpoint(broker.endpoint);
  for (DirectoryId directory : broker.directories) record.add_directory_ids(directory.ToBytes());
  record.set_rack(broker.rack);
  for (const auto& [name, listener] : broker.listeners) {
    v1::BrokerListener& added = *record.add_listeners();
    added.set_name(name);
    added.set_protocol(listener.protocol);
    added.set_endpoint(listener.endpoint);
  }
  return record;
}

v1::BrokerState ToState(const Broker& broker) {
  v1::BrokerState state;
  *state.mutable_registration() = ToRegistration(broker);
  state.set_broker_epoch(broker.epoch.value());
  state.set_fenced(broker.fenced);
  state.set_stopping(broker.stopping);
  state.set_cannot_write(broker.cannot_write);
  return state;
}

absl::StatusOr<Broker> BrokerFromRegistration(const v1::RegisterBrokerRecord& record,
                                              BrokerEpoch epoch) {
  Broker broker;
  broker.id = BrokerId(record.broker_id());
  broker.epoch = epoch;
  broker.endpoint = record.endpoint();
  broker.rack = record.rack();
  if (record.broker_id() < 0) return InvalidRegistration(record, "the id is negative");
  if (epoch.value() <= 0) return InvalidRegistration(record, "the broker epoch is not positive");
  if (record.endpoint().empty()) return InvalidRegistration(record, "it has no endpoint");
  const auto incarnation = IncarnationId::FromBytes(record.incarnation_id());
  if (!incarnation || incarnation->IsNone())
    return InvalidRegistration(record, "the incarnation id is invalid");
  broker.incarnation = *incarnation;
  if (record.directory_ids().empty()) return InvalidRegistration(record, "it has no directory");
  for (const std::string& bytes : record.directory_ids()) {
    const auto directory = DirectoryId::FromBytes(bytes);
    if (!directory || directory->IsNone())
      return InvalidRegistration(record, "a directory id is invalid");
    if (broker.HasDirectory(*directory)) {
      return InvalidRegistration(
          record, absl::StrCat("directory ", directory->ToString(), " is listed twice"));
    }
    broker.directories.push_back(*directory);
  }
  for (const v1::BrokerListener& listener : record.listeners()) {
    const Broker::Listener added{listener.protocol(), listener.endpoint()};
    if (listener.name() == kDefaultListener ||
        !broker.listeners.emplace(listener.name(), added).second) {
      return InvalidRegistration(record, "it has two listeners with the name " + listener.name());
    }
  }
  return broker;
}

absl::StatusOr<Broker> BrokerFromState(const v1::BrokerState& state) {
  auto broker = BrokerFromRegistration(state.registration(), BrokerEpoch(state.broker_epoch()));
  if (!broker.ok()) return broker;
  broker->fenced = state.fenced();
  broker->stopping = state.stopping();
  broker->cannot_write = state.cannot_write();
  return broker;
}

}  // namespace conclave
