#include "controller/core/brokers/registration.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/listener.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/brokers/directories_at_start.h"
#include "controller/core/leadership/leadership_plan.h"

namespace conclave::controller {
namespace {

constexpr int kMaxDirectories = 256;
constexpr int kMaxListeners = 16;
constexpr size_t kMaxRackLength = 249;

// Returns the canonical form of an advertised address. `setting` is the one that corrects it.
absl::StatusOr<std::string> ReachableEndpoint(const std::string& text, const char* setting) {
  ASSIGN_OR_RETURN(const Endpoint endpoint, ParseEndpoint(text));
  if (endpoint.port == 0) {
    return MakeError(v1::INVALID_REQUEST, "clients cannot connect to port 0 of ", text,
                     "; register the port that the listener is bound to");
  }
  if (IsWildcard(endpoint)) {
    return MakeError(v1::INVALID_REQUEST, text,
                     " is a wildcard address, to which clients on other machines "
                     "cannot connect; set ",
                     setting);
  }
  return ToString(endpoint);
}

absl::Status CopyAddresses(const v1::RegisterBrokerRequest& request,
                           v1::RegisterBrokerRecord& record) {
  ASSIGN_OR_RETURN(*record.mutable_endpoint(),
                   ReachableEndpoint(request.endpoint(), "advertised.listener"));
  if (request.listeners_size() > kMaxListeners) {
    return MakeError(v1::INVALID_REQUEST, "it has ", request.listeners_size(),
                     " further listeners; the limit is ", kMaxListeners);
  }
  for (const v1::BrokerListener& listener : request.listeners()) {
    RETURN_IF_ERROR(CheckListenerName(listener.name()));
    v1::BrokerListener& added = *record.add_listeners() = listener;
    ASSIGN_OR_RETURN(*added.mutable_endpoint(),
                     ReachableEndpoint(listener.endpoint(), "advertised.listeners"));
  }
  return absl::OkStatus();
}

// Converts the request to a broker, or returns INVALID_REQUEST if a field is invalid.
absl::StatusOr<Broker> ReadRequest(const v1::RegisterBrokerRequest& request) {
  const auto invalid = [&](std::string why) {
    return MakeError(v1::INVALID_REQUEST, "broker ", request.broker_id(),
                     " cannot register: ", std::move(why));
  };
  v1::RegisterBrokerRecord record;
  if (const absl::Status copied = CopyAddresses(request, record); !copied.ok()) {
    return invalid(std::string(copied.message()));
  }
  if (request.directories_size() > kMaxDirectories) {
    return invalid(absl::StrCat("it has ", request.directories_size(),
                                " directories; the limit is ", kMaxDirectories));
  }
  if (request.rack().size() > kMaxRackLength) {
    return invalid(absl::StrCat("the name of its rack has more than ", kMaxRackLength, " bytes"));
  }
  record.set_broker_id(request.broker_id());
  record.set_incarnation_id(request.incarnation_id());
  for (const v1::DirectoryAtStart& found : request.directories()) {
    if (found.offline() && found.id().empty()) continue;
    v1::BrokerDirectory& directory = *record.add_directories();
    directory.set_id(found.id());
    directory.set_path(ShortenedReport(found.path()));
    directory.set_shards(found.shards());
    directory.set_offline(found.offline());
  }
  record.set_rack(request.rack());
  *record.mutable_release() = request.release();
  record.mutable_release()->set_version(ShortenedReport(request.release().version()));
  // The epoch is the index of the record, which is not known yet. Any positive number will do here.
  auto broker = BrokerFromRegistration(record, BrokerEpoch(1));
  if (!broker.ok()) return invalid(std::string(broker.status().message()));
  return broker;
}

// Returns true if both processes have used the same data directory. A process locks its
// directories, so the old one has normally ended. It may still run if the directory was copied.
bool SharesDirectory(const Broker& a, const Broker& b) {
  return std::any_of(a.directories.begin(), a.directories.end(), [&b](const BrokerDirectory& each) {
    return b.FindDirectory(each.id) != nullptr;
  });
}

// A directory id must belong to one broker only. If two brokers have the same one, a data directory
// was copied, or the broker id of a directory was changed.
absl::Status CheckDirectories(const MetadataImage& image, const Broker& broker) {
  for (const DirectoryId removed : image.balance().removed_directories) {
    if (broker.FindDirectory(removed) == nullptr) continue;
    return WithCause(
        MakeError(v1::POLICY_VIOLATION, "broker ", broker.id.value(),
                  " was decommissioned, so it is not a part of the cluster any more. To "
                  "use this machine again, empty its data directories and format them "
                  "with 'conclave node format-directory'"),
        v1::Error::BROKER_DECOMMISSIONED);
  }
  for (const auto& [id, other] : image.brokers()) {
    if (id == broker.id) continue;
    for (const BrokerDirectory& directory : broker.directories) {
      if (other.FindDirectory(directory.id) == nullptr) continue;
      return MakeError(
          v1::DUPLICATE_BROKER_REGISTRATION, "broker ", broker.id.value(), " at ", broker.endpoint,
          " has directory ", directory.id.ToString(), ", which belongs to broker ", id.value(),
          " at ", other.endpoint,
          ": the data directory was copied. Format an empty one for this broker with 'conclave "
          "node format-directory', or unregister broker ",
          id.value(), " if it will not return");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckReplaceable(const Broker& old, const Broker& broker, const Sessions& sessions) {
  if (!sessions.IsLive(old.id)) return absl::OkStatus();
  const std::string who =
      absl::StrCat("broker id ", old.id.value(), " is in use by a live process at ", old.endpoint,
                   " (epoch ", old.epoch.value(), ")");
  const bool is_connected = sessions.IsConnected(old.id);
  if (!SharesDirectory(old, broker)) {
    if (is_connected) {
      return MakeError(v1::DUPLICATE_BROKER_REGISTRATION, who,
                       " with other directories. Give one of the two brokers another "
                       "broker.id. If the disk was replaced, stop the old process "
                       "and start this one when its session has ended");
    }
    // The old process may have ended, but its session is still valid. After an election of the
    // controller, every session gets time to connect again.
    return MakeError(v1::BROKER_SESSION_ALIVE, who,
                     " with other directories, which is not connected; retry after "
                     "its session has ended");
  }
  if (is_connected) {
    return MakeError(v1::BROKER_SESSION_ALIVE, who,
                     " that is still connected; retry after it has stopped. If this process uses a "
                     "copy of that broker's data directory, stop this process");
  }
  // This process may use a copy of the directory, while the old one is about to connect again.
  if (old.endpoint != broker.endpoint) {
    return MakeError(v1::BROKER_SESSION_ALIVE, who,
                     ", which is another address; retry after its session has ended");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Change<v1::RegisterBrokerResponse>> RegisterBroker(
    const MetadataImage& image, const Sessions& sessions, const ReplicaReports& reports,
    const v1::RegisterBrokerRequest& request, Now now) {
  RETURN_IF_ERROR(CheckClusterId(image, request.cluster_id()));
  ASSIGN_OR_RETURN(auto broker, ReadRequest(request));
  RETURN_IF_ERROR(CheckDirectories(image, broker));
  RETURN_IF_ERROR(image.CheckSupportedBy(broker.release));
  Change<v1::RegisterBrokerResponse> change;
  BatchBuilder builder(now.wall);
  if (const Broker* old = image.FindBroker(broker.id); old != nullptr) {
    if (old->incarnation == broker.incarnation) {
      change.response.set_broker_epoch(old->epoch.value());
      return change;
    }
    RETURN_IF_ERROR(CheckReplaceable(*old, broker, sessions));
    // A restarted broker keeps its stored expiry times until it reports new ones. Otherwise the
    // other brokers could use a shorter time meanwhile, and delete offsets early.
    broker.expiry_times = old->expiry_times;
    LeadershipPlan plan(image, reports);
    // The old incarnation is fenced even if the same broker is back at once. It must lead only
    // under a new leader epoch, because followers may have records of the old epoch that it had not
    // synced and has lost.
    if (!old->fenced) plan.Fence({{old->id, "it was restarted"}});
    const DirectoriesAtStart directories(*old, request);
    directories.KeepOffline(broker);
    DirectoryChooser chooser(image, reports);
    directories.Plan(broker, chooser, plan);
    plan.AddRecords(builder);
  }
  // The registration is the last record, because the broker epoch is the index of the last batch.
  // Besides, the registration leaves the broker fenced, and a fenced broker must not lead any
  // partition.
  v1::MetadataRecord record;
  *record.mutable_register_broker() = ToRegistration(broker);
  builder.Add(std::move(record));
  change.batches = builder.Take();
  return change;
}

absl::StatusOr<Change<NoResponse>> UnregisterBroker(const MetadataImage& image,
                                                    const Sessions& sessions, BrokerId id,
                                                    Now now) {
  const Broker* broker = image.FindBroker(id);
  if (broker == nullptr) {
    return MakeError(v1::BROKER_ID_NOT_REGISTERED, "broker ", id.value(), " is not registered");
  }
  if (!broker->fenced || sessions.IsLive(id)) {
    return MakeError(v1::INVALID_REQUEST, "broker ", id.value(), " at ", broker->endpoint,
                     " is running; stop it first, or let 'conclave broker decommission ",
                     id.value(), "' empty and remove it");
  }
  if (const auto& held = image.PartitionsOn(id); !held.empty()) {
    const PartitionId& first = *held.begin();
    return MakeError(
        v1::INVALID_REQUEST, "broker ", id.value(), " still has ", held.size(),
        " replicas, for example of ", image.FindTopicIncludingDeleted(first.topic)->name, "-",
        first.index.value(),
        "; move them to other brokers and remove it with 'conclave broker decommission ",
        id.value(), "'");
  }
  BatchBuilder builder(now.wall);
  AddUnregistration(image, *broker, builder);
  // A later broker with this id must not inherit a decommission.
  BalanceState balance = image.balance();
  if (std::erase_if(balance.decommissions,
                    [id](const Decommission& each) { return each.broker == id; }) > 0)
    builder.Add(RecordOf(balance));
  return Change<NoResponse>{builder.Take(), {}};
}

absl::Status RequireStoredLevel(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request,
                                FeatureLevel highest_level, Now now, Batches& batches) {
  if (batches.empty() || request.stored_level() <= image.required_level()) return absl::OkStatus();
  if (request.stored_level() > highest_level) {
    return MakeError(v1::UNSUPPORTED_VERSION, "broker ", request.broker_id(),
                     " has data of feature level ", request.stored_level(),
                     ", which the active controller does not support. Start all "
                     "controllers with the version of the broker");
  }
  v1::MetadataRecord record;
  record.mutable_feature_level()->set_feature_level(image.feature_level());
  record.mutable_feature_level()->set_required_level(request.stored_level());
  BatchBuilder builder(now.wall);
  builder.Add(std::move(record));
  batches.insert(batches.begin(), builder.Take().front());
  return absl::OkStatus();
}

}  // namespace conclave::controller
