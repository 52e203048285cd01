#include "broker/server/bucket/cut_uploader.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/bucket/cut_history.h"
#include "broker/bucket/cut_objects.h"
#include "broker/server/bucket/metadata_uploader.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"

namespace conclave::broker {

bucket::UploadedTopics UploadedTopicsOf(const MetadataImage& image) {
  bucket::UploadedTopics all;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (TierModeOf(image, *topic) == TierMode::kNone) continue;
    bucket::UploadedTopic& uploaded = all[id] = {topic->name, {}};
    for (int32_t i = 0; i < static_cast<int32_t>(topic->partitions.size()); ++i)
      uploaded.ends.push_back(image.bucket().PointerOf({id, PartitionIndex(i)}).end());
  }
  return all;
}

Future<absl::Status> CutUploader::Update(Duration interval) {
  CO_RETURN_IF_ERROR(co_await metadata_.Update(interval));
  if (image_.feature_level() < kCutLevel) co_return absl::OkStatus();
  const int64_t flushes = image_.bucket().record().flushes();
  if (flushes != tried_flushes_ || clock_.Now() >= next_review_) {
    CO_RETURN_IF_ERROR(co_await Review());
    next_review_ = clock_.Now() + MetadataUploader::AuditInterval(interval);
  }
  next_cut_ = std::min(next_cut_, clock_.Now() + interval / 4);
  if (std::exchange(tried_flushes_, flushes) != flushes) {
    backoff_.Reset();
    stored_.clear();
  } else if (clock_.Now() < next_cut_) {
    co_return absl::OkStatus();
  }
  next_cut_ = clock_.Now() + backoff_.Next();
  const WallTime read_at = clock_.WallNow();
  const auto cut = co_await read_(flushes > std::max<int64_t>(flushes_, 0));
  unreadable_ = std::string(cut.status().message());
  if (!cut.ok()) co_return absl::OkStatus();
  // The metadata comes first. A restore assumes that a topic was purged if only the cut has it.
  CO_RETURN_IF_ERROR(co_await metadata_.Update(interval, /*compares_now=*/true));
  CO_RETURN_IF_ERROR(co_await Store(*cut, read_at));
  if (std::ranges::any_of(cut->topics(), [](const auto& topic) {
        return std::ranges::count(topic.ends(), -1) > 0;
      }))
    co_return absl::OkStatus();
  if (std::exchange(flushes_, flushes) != flushes) flush_key_ = stored_key_;
  backoff_.Reset();
  next_cut_ = clock_.Now() + interval / 4;
  co_return absl::OkStatus();
}

Future<absl::Status> CutUploader::Store(v1::BackupCut cut, WallTime read_at) {
  std::string bytes = cut.SerializeAsString();
  cut.set_unix_ms(read_at.unix_millis());
  if (bytes != stored_ || !history_.Has(stored_key_)) {
    CO_ASSIGN_OR_RETURN(stored_key_,
                        co_await bucket::StoreCut(client_, OwnerIn(image_).number, cut, random_));
    stored_ = std::move(bytes);
    next_review_ = MonotonicTime();
  }
  history_.Add(stored_key_, std::move(cut));
  co_return absl::OkStatus();
}

Future<absl::Status> CutUploader::Review() {
  const bucket::Owner owner = OwnerIn(image_);
  CO_ASSIGN_OR_RETURN(const auto keys, co_await bucket::ListCuts(client_, owner.number));
  history_.KeepOnly(keys);
  for (const std::string& key : keys) {
    if (history_.Has(key)) continue;
    auto cut = co_await bucket::LoadCut(client_, key);
    // The next consistent cut makes a damaged one obsolete. If the cut is gone, another broker has
    // deleted it since the listing.
    if (bucket::IsLostOrDamaged(cut.status())) continue;
    CO_RETURN_IF_ERROR(cut.status());
    history_.Add(key, *std::move(cut));
  }
  const auto obsolete = history_.Obsolete(keys, UploadedTopicsOf(image_));
  if (!obsolete.empty()) CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(client_, owner));
  std::vector<std::string> kept = keys;
  for (const std::string& key : obsolete) {
    std::erase(kept, key);
    history_.KeepOnly(kept);
    const absl::Status deleted = co_await client_.Delete(key);
    LOG_IF(WARNING, !deleted.ok())
        << "an old cut stays until the next upload: " << deleted.message();
  }
  co_return absl::OkStatus();
}

void CutUploader::AddTo(v1::BucketReport& report, Duration interval) const {
  v1::UploadReport& metadata = *report.mutable_metadata() = metadata_.Report(interval);
  if (image_.feature_level() < kCutLevel) return;
  const bucket::UploadedTopics uploaded = UploadedTopicsOf(image_);
  if (flushes_ != metadata.flushes() || history_.NewestConsistent(uploaded) < flush_key_)
    metadata.set_flushed(0);
  v1::CutReport& cut = *report.mutable_cut() = history_.Report(uploaded);
  if (cut.held_back_by().empty()) cut.set_held_back_by(unreadable_);
  const int64_t now_ms = clock_.WallNow().unix_millis();
  const int64_t running_ms = (clock_.Now() - started_at_).milliseconds();
  cut.set_age_ms(cut.has_unix_ms() ? now_ms - std::clamp<int64_t>(cut.unix_ms(), 0, now_ms)
                                   : running_ms);
  // An idle cluster stores no cuts, so the one that a new broker finds may be old and still
  // current.
  cut.set_is_behind(std::min(cut.age_ms(), running_ms) >
                    std::max(interval * 3, Duration::Seconds(60)).milliseconds());
}

}  // namespace conclave::broker
