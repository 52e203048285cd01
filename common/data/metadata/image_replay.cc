#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/level_gate.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/replay.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {
namespace {

absl::Status InBatch(MetadataPosition position, const std::string& where,
                     const absl::Status& status) {
  return MakeError(ErrorCodeOf(status), "metadata batch at index ", position.index.value(),
                   " (term ", position.term.value(), ") refused", where, ": ",
                   std::string(status.message()));
}

// Calls `visit` for the records that make up an image, in an order in which they can be applied.
template <class Visit>
absl::Status ForEachRecord(const v1::MetadataImageProto& proto, Visit visit) {
  v1::MetadataRecord record;
  if (!proto.cluster_id().empty()) {
    record.mutable_cluster()->set_cluster_id(proto.cluster_id());
    record.mutable_cluster()->set_quorum_id(proto.quorum_id());
    RETURN_IF_ERROR(visit(record));
  }
  if (proto.has_feature_level()) {
    *record.mutable_feature_level() = proto.feature_level();
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::TopicRecord& topic : proto.topics()) {
    *record.mutable_topic() = topic;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::PartitionRecord& partition : proto.partitions()) {
    *record.mutable_partition() = partition;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::ConfigRecord& config : proto.configs()) {
    *record.mutable_config() = config;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::User& user : proto.users()) {
    *record.mutable_user() = user;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::Acl& acl : proto.acls()) {
    *record.mutable_acl()->mutable_acl() = acl;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::Quota& quota : proto.quotas()) {
    *record.mutable_quota() = quota;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::RevokedCertificate& certificate : proto.revoked_certificates()) {
    *record.mutable_revocation()->mutable_certificate() = certificate;
    RETURN_IF_ERROR(visit(record));
  }
  if (proto.has_balance()) {
    *record.mutable_balance() = proto.balance();
    RETURN_IF_ERROR(visit(record));
  }
  if (proto.has_bucket()) {
    *record.mutable_bucket() = proto.bucket();
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::TierRecord& tier : proto.tiers()) {
    *record.mutable_tier() = tier;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::RestoredEndsRecord& ends : proto.restored_ends()) {
    *record.mutable_restored_ends() = ends;
    RETURN_IF_ERROR(visit(record));
  }
  for (const v1::MetadataRecord& of_link : proto.links()) RETURN_IF_ERROR(visit(of_link));
  if (proto.next_producer_id() != 0) {
    record.mutable_producer_ids()->set_next_producer_id(proto.next_producer_id());
    RETURN_IF_ERROR(visit(record));
  }
  return absl::OkStatus();
}

// An image contains each partition only once. Replay alone would not notice a duplicate, because it
// would treat it as a change.
absl::Status CheckNoPartitionTwice(const v1::MetadataImageProto& proto,
                                   const MetadataImage& image) {
  if (static_cast<size_t>(proto.partitions_size()) == image.partition_count()) {
    return absl::OkStatus();
  }
  return MakeError(v1::CORRUPT_MESSAGE, "a partition occurs twice");
}

}  // namespace

absl::Status MetadataImage::Apply(MetadataPosition position, const v1::MetadataBatch& batch,
                                  MetadataDelta* delta) {
  if (position.index <= history().position.index || position.term < history().position.term) {
    return InBatch(
        position, "",
        MakeError(v1::CORRUPT_MESSAGE, "this image is at index ", history().position.index.value(),
                  " (term ", history().position.term.value(), "), and positions must increase"));
  }
  const HistoryMark before = history();
  MetadataReplay replay(*this, position);
  for (int i = 0; i < batch.records_size(); ++i) {
    if (auto status = replay.Record(batch.records(i)); !status.ok()) {
      replay.RollBack();
      return InBatch(position, absl::StrCat(" at record ", i), status);
    }
  }
  if (auto status = replay.Finish(); !status.ok()) {
    replay.RollBack();
    return InBatch(position, " as a whole", status);
  }
  contents_.RecordChange(before, batch.appended_unix_ms());
  if (delta != nullptr) delta->Merge(replay.delta());
  return absl::OkStatus();
}

absl::StatusOr<MetadataImage> MetadataImage::FromSnapshot(const std::string& data) {
  v1::MetadataSnapshot snapshot;
  if (!snapshot.ParseFromString(data)) {
    return MakeError(v1::CORRUPT_MESSAGE, "the metadata in the snapshot cannot be parsed");
  }
  // ToSnapshot() would end the process for a field above the level.
  const FeatureLevel level = snapshot.image().feature_level().feature_level();
  RETURN_IF_ERROR(CheckLevel(snapshot, std::max(level, kFirstLevel)));
  return FromProto(snapshot.image(),
                   {LogIndex(snapshot.position().index()), Term(snapshot.position().term())});
}

absl::StatusOr<MetadataImage> MetadataImage::FromProto(const v1::MetadataImageProto& proto,
                                                       MetadataPosition position) {
  MetadataImage image;
  MetadataReplay replay(image, position);
  const auto restore = [&]() -> absl::Status {
    for (const v1::BrokerState& broker : proto.brokers()) {
      RETURN_IF_ERROR(replay.Restore(broker));
    }
    auto status = ForEachRecord(
        proto, [&](const v1::MetadataRecord& record) { return replay.Record(record); });
    if (!status.ok()) return status;
    if (status = CheckNoPartitionTwice(proto, image); !status.ok()) return status;
    for (const std::string& id : proto.deleted_topic_ids()) {
      if (status = replay.RestorePurged(id); !status.ok()) return status;
    }
    return replay.Finish();
  };
  if (auto status = restore(); !status.ok()) {
    return MakeError(ErrorCodeOf(status), "metadata image at index ", position.index.value(),
                     " refused: ", std::string(status.message()));
  }
  image.contents_.history.changed_unix_ms = proto.changed_unix_ms();
  for (const v1::HistoryMark& mark : proto.recovered_from()) {
    image.contents_.recovered_from.push_back(HistoryMark::FromProto(mark));
  }
  image.contents_.history.term_started_unix_ms = proto.term_started_unix_ms();
  for (const v1::HistoryMark& mark : proto.earlier_terms()) {
    image.contents_.earlier_terms.push_back(HistoryMark::FromProto(mark));
  }
  return image;
}

}  // namespace conclave
