#include "common/data/metadata/broker.h"

#include <algorithm>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/listener.h"

namespace conclave {
namespace {

absl::Status InvalidRegistration(const v1::RegisterBrokerRecord& record, std::string why) {
  return MakeError(v1::CORRUPT_MESSAGE, "registration of broker ", record.broker_id(), ": ",
                   std::move(why));
}

absl::Status ReadDirectories(const v1::RegisterBrokerRecord& record, Broker& broker) {
  const auto id_of = [](const std::string& bytes) {
    return DirectoryId::FromBytes(bytes).value_or(DirectoryId());
  };
  for (const std::string& bytes : record.directory_ids())
    broker.directories.push_back({id_of(bytes)});
  for (const v1::BrokerDirectory& each : record.directories()) {
    broker.directories.push_back({id_of(each.id()), each.path(), each.shards(), each.offline(),
                                  each.cannot_write(), BrokerEpoch(each.last_epoch()),
                                  each.is_demoted(), BrokerEpoch(each.stored_epoch())});
  }
  for (const BrokerDirectory& directory : broker.directories) {
    if (directory.id.IsNone()) return InvalidRegistration(record, "a directory id is invalid");
    const std::string name = "directory " + directory.id.ToString();
    if (broker.FindDirectory(directory.id) != &directory)
      return InvalidRegistration(record, name + " is listed twice");
    if (directory.shards < (directory.offline ? 0 : 1) || directory.shards > kMaxShards)
      return InvalidRegistration(record, name + " has an invalid number of shards");
  }
  if (std::ranges::all_of(broker.directories, &BrokerDirectory::offline))
    return InvalidRegistration(record, "it has no directory that is online");
  return absl::OkStatus();
}

}  // namespace

const BrokerDirectory* Broker::FindDirectory(DirectoryId directory) const {
  const auto found = std::ranges::find(directories, directory, &BrokerDirectory::id);
  return found == directories.end() ? nullptr : &*found;
}

bool Broker::IsOnline(DirectoryId directory) const {
  const BrokerDirectory* found = FindDirectory(directory);
  return found != nullptr && !found->offline;
}

bool Broker::HasDemotedDirectory() const {
  return std::ranges::any_of(directories, &BrokerDirectory::is_demoted);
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
  for (const BrokerDirectory& directory : broker.directories) {
    v1::BrokerDirectory& added = *record.add_directories();
    added.set_id(directory.id.ToBytes());
    added.set_path(directory.path);
    added.set_shards(directory.shards);
    added.set_offline(directory.offline);
    added.set_cannot_write(directory.cannot_write);
    added.set_is_demoted(directory.is_demoted);
    added.set_last_epoch(directory.last_epoch.value());
    added.set_stored_epoch(directory.stored_epoch.value());
  }
  record.set_rack(broker.rack);
  *record.mutable_release() = broker.release.ToProto();
  *record.mutable_expiry_times() = ToProto(broker.expiry_times);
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
  return state;
}

absl::StatusOr<Broker> BrokerFromRegistration(const v1::RegisterBrokerRecord& record,
                                              BrokerEpoch epoch) {
  Broker broker;
  broker.id = BrokerId(record.broker_id());
  broker.epoch = epoch;
  broker.endpoint = record.endpoint();
  broker.rack = record.rack();
  broker.release = Release::FromProto(record.release());
  broker.expiry_times = ExpiryTimesFromProto(record.expiry_times());
  if (record.broker_id() < 0) return InvalidRegistration(record, "the id is negative");
  if (epoch.value() <= 0) return InvalidRegistration(record, "the broker epoch is not positive");
  if (record.endpoint().empty()) return InvalidRegistration(record, "it has no endpoint");
  const auto incarnation = IncarnationId::FromBytes(record.incarnation_id());
  if (!incarnation || incarnation->IsNone())
    return InvalidRegistration(record, "the incarnation id is invalid");
  broker.incarnation = *incarnation;
  RETURN_IF_ERROR(ReadDirectories(record, broker));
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
  return broker;
}

}  // namespace conclave
