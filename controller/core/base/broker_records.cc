#include "controller/core/base/broker_records.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/feature/release.h"
#include "controller/core/base/config_changes.h"

namespace conclave::controller {
namespace {

v1::MetadataRecord ChangeRecordOf(const Broker& broker) {
  v1::MetadataRecord record;
  record.mutable_broker_change()->set_broker_id(broker.id.value());
  record.mutable_broker_change()->set_broker_epoch(broker.epoch.value());
  return record;
}

}  // namespace

absl::StatusOr<const Broker*> FindIncarnation(const MetadataImage& image, BrokerId id,
                                              BrokerEpoch epoch) {
  const Broker* broker = image.FindBroker(id);
  if (broker == nullptr) {
    return MakeError(v1::BROKER_ID_NOT_REGISTERED, "broker ", id.value(),
                     " is not registered; it must register first");
  }
  if (broker->epoch != epoch) {
    return MakeError(v1::STALE_BROKER_EPOCH, "epoch ", epoch.value(), " of broker ", id.value(),
                     " is not its current epoch, ", broker->epoch.value(),
                     ": another process has registered with this id, or the registration "
                     "was not committed; register again");
  }
  return broker;
}

absl::Status UnknownBroker(BrokerId id) {
  return MakeError(v1::BROKER_ID_NOT_REGISTERED, "there is no broker ", id.value(),
                   "; 'conclave broker list' shows all brokers");
}

absl::StatusOr<const BrokerDirectory*> FindDirectory(const MetadataImage& image, BrokerId id,
                                                     std::string_view path) {
  const Broker* broker = image.FindBroker(id);
  if (broker == nullptr) return UnknownBroker(id);
  while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  std::string paths;
  for (const BrokerDirectory& directory : broker->directories) {
    if (directory.path == path) return &directory;
    absl::StrAppend(&paths, paths.empty() ? "" : ", ", directory.path);
  }
  return MakeError(v1::INVALID_REQUEST, "broker ", id.value(),
                   " has no such data directory; it has ", paths);
}

absl::Status CheckClusterId(const MetadataImage& image, std::string_view bytes) {
  if (image.cluster_id().IsNone()) {
    return MakeError(v1::NOT_READY, "the new cluster is not ready yet; retry in a moment");
  }
  return CheckClusterId(image.cluster_id(), bytes);
}

absl::Status CheckClusterId(ClusterId ours, std::string_view bytes) {
  const auto id = ClusterId::FromBytes(bytes);
  if (id && *id == ours) return absl::OkStatus();
  return MakeError(v1::INCONSISTENT_CLUSTER_ID, "the caller belongs to cluster ",
                   id ? id->ToString() : absl::StrCat("(", bytes.size(), " bytes, invalid)"),
                   ", but this controller to cluster ", ours.ToString(),
                   "; check the addresses of the controllers and the data directory of the caller. "
                   "Keep the brokers' directories, and see 'A broker belongs to another cluster' "
                   "in docs/emergencies.md");
}

v1::MetadataRecord FencedRecord(const Broker& broker, bool fenced) {
  v1::MetadataRecord record = ChangeRecordOf(broker);
  record.mutable_broker_change()->set_fenced(fenced);
  return record;
}

v1::MetadataRecord StoppingRecord(const Broker& broker) {
  v1::MetadataRecord record = ChangeRecordOf(broker);
  record.mutable_broker_change()->set_stopping(true);
  return record;
}

void AddExpiryTimes(const MetadataImage& image, const Broker& broker,
                    const ExpiryTimeList& reported, BatchBuilder& builder) {
  const ExpiryTimes times = ExpiryTimesFromProto(reported);
  if (image.feature_level() < kExpiryTimesLevel || times.empty() || times == broker.expiry_times)
    return;
  v1::MetadataRecord record = ChangeRecordOf(broker);
  *record.mutable_broker_change()->mutable_expiry_times() = ToProto(times);
  builder.Add(std::move(record));
}

void AddUnregistration(const MetadataImage& image, const Broker& broker, BatchBuilder& builder) {
  for (auto& removal : ConfigRecords(v1::CONFIG_RESOURCE_BROKER, ToString(broker.id),
                                     image.ConfigsOf(broker.id), {}))
    builder.Add(std::move(removal));
  v1::MetadataRecord record;
  record.mutable_unregister_broker()->set_broker_id(broker.id.value());
  record.mutable_unregister_broker()->set_broker_epoch(broker.epoch.value());
  builder.Add(std::move(record));
}

v1::MetadataRecord RecordOf(const BalanceState& balance) {
  v1::MetadataRecord record;
  *record.mutable_balance() = balance.ToRecord();
  return record;
}

v1::MetadataRecord DirectoryRecord(const Broker& broker, const BrokerDirectory& changed) {
  v1::MetadataRecord record = ChangeRecordOf(broker);
  record.mutable_broker_change()->set_directory_id(changed.id.ToBytes());
  record.mutable_broker_change()->set_cannot_write(changed.cannot_write);
  record.mutable_broker_change()->set_offline(changed.offline);
  // Older feature levels do not know these fields.
  const BrokerDirectory& before = *broker.FindDirectory(changed.id);
  if (changed.is_demoted != before.is_demoted)
    record.mutable_broker_change()->set_is_demoted(changed.is_demoted);
  if (changed.stored_epoch != before.stored_epoch)
    record.mutable_broker_change()->set_stored_epoch(changed.stored_epoch.value());
  return record;
}

}  // namespace conclave::controller
