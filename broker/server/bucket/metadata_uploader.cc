#include "broker/server/bucket/metadata_uploader.h"

#include <utility>

#include "broker/bucket/metadata_backups.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "broker/server/bucket/upload_lag_tracker.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::broker {

Future<absl::Status> MetadataUploader::Audit() {
  CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(client_, OwnerIn(image_)));
  // If the store is only unreachable, the upload reports that.
  auto found = (co_await bucket::LoadMetadataBackup(client_)).value_or(std::nullopt);
  if (found) found->clear_written_unix_ms();
  if (!found || found->SerializeAsString() != stored_) flushes_ = -1;
  audited_at_ = client_.executor().clock().Now();
  co_return absl::OkStatus();
}

Future<absl::Status> MetadataUploader::Update(Duration interval, bool compares_now) {
  const Clock& clock = client_.executor().clock();
  if (clock.Now() - audited_at_ >= AuditInterval(interval)) CO_RETURN_IF_ERROR(co_await Audit());
  if (compares_now) next_comparison_ = MonotonicTime();
  const LogIndex index = image_.position().index;
  const int64_t flushes = image_.bucket().record().flushes();
  if (flushes == flushes_ && (index == compared_index_ || clock.Now() < next_comparison_))
    co_return absl::OkStatus();
  // A topic should be in the backup long before its first records are.
  next_comparison_ = clock.Now() + interval / 16;
  v1::MetadataBackup backup = BackupOf(image_);
  std::string bytes = backup.SerializeAsString();
  if (bytes != stored_ || flushes != flushes_) {
    if (!waiting_since_) waiting_since_ = clock.Now();
    // After an error, the bucket may have either backup.
    stored_.clear();
    backup.set_written_unix_ms(clock.WallNow().unix_millis());
    CO_RETURN_IF_ERROR(
        co_await bucket::StoreMetadataBackup(client_, OwnerIn(image_), index, backup, random_));
    purged_topics_.clear();
    for (const std::string& id : backup.topics_to_purge())
      purged_topics_.insert(*TopicId::FromBytes(id));
  }
  stored_ = std::move(bytes);
  flushes_ = flushes;
  compared_index_ = index;
  waiting_since_.reset();
  co_return absl::OkStatus();
}

v1::UploadReport MetadataUploader::Report(Duration interval) const {
  v1::UploadReport report;
  report.set_flushes(flushes_);
  report.set_flushed(flushes_ < 0 ? 0 : 1);
  if (waiting_since_) AddLag(client_.executor().clock().Now() - *waiting_since_, interval, report);
  return report;
}

}  // namespace conclave::broker
