#include "broker/server/bucket/bucket_maintenance.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "broker/bucket/garbage_sweep.h"
#include "broker/server/bucket/bucket_setup.h"
#include "broker/server/bucket/tier_verification.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/bytes/utf8.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {

bool BucketMaintenance::AreOf(BrokerId broker, const MetadataImage& image) {
  const v1::BucketRecord& bucket = image.bucket().record();
  if (!image.bucket().is_set() || (bucket.is_rehearsal() && !bucket.is_restoring())) return false;
  for (const auto& [id, state] : image.brokers()) {
    if (!state.fenced) return id == broker;
  }
  return false;
}

bool BucketMaintenance::IsFree(Duty& duty, const char* what) {
  constexpr Duration kPauseAfterError = Duration::Seconds(5);
  const MonotonicTime now = session_.uploads().executor().clock().Now();
  if (duty.running && duty.running->is_ready()) {
    const absl::Status result = duty.running->Take();
    duty.running.reset();
    LOG_IF(WARNING, duty.last_result.ok() && !result.ok())
        << "cannot " << what << "; the broker tries again: " << Describe(result);
    duty.last_result =
        result.ok() ? result
                    : MakeError(ErrorCodeOf(result), "cannot ", what, ": ", result.message());
    if (!result.ok()) duty.not_before = now + kPauseAfterError;
  }
  return !duty.running && now >= duty.not_before;
}

void BucketMaintenance::Tick(Duration interval) {
  if (image_.bucket().record().is_restoring()) {
    if (IsFree(backup_, "finish the restore")) backup_.running.emplace(FinishRestore());
    return;
  }
  const bool is_owner = BucketOwnerOf(image_) != 0;
  if (IsFree(backup_, is_owner ? "upload the metadata" : "claim the bucket")) {
    backup_.running.emplace(is_owner ? Upload(interval) : Claim());
  }
  if (IsFree(check_, "find all objects, so the disks keep their uploaded records") && is_owner)
    check_.running.emplace(image_.bucket().record().is_incomplete() ? CheckIncompleteBucket()
                                                                    : LookForLostObjects(interval));
  if (IsFree(purge_, "delete the objects of purged topics") && is_owner)
    purge_.running.emplace(Purge(interval));
}

Future<absl::Status> BucketMaintenance::FinishRestore() {
  // Normally, the controller is still committing the records of the restore.
  co_await Delay(environment_.executor, Duration::Seconds(3));
  if (!image_.bucket().record().is_restoring()) co_return absl::OkStatus();
  v1::SetBucketRequest request;
  request.set_url(image_.bucket().record().url());
  request.set_purpose(image_.bucket().record().is_rehearsal() ? v1::SetBucketRequest::REHEARSAL
                                                              : v1::SetBucketRequest::RESTORE);
  // A restore has stored its cut. A rehearsal has not, and nobody is there to choose one.
  request.mutable_cut()->set_may_rewind_groups(true);
  BucketSetup setup(environment_, Random(random_.Next()));
  co_return (co_await setup.Set(request)).status();
}

Future<absl::Status> BucketMaintenance::Upload(Duration interval) {
  absl::Status result = co_await cuts_.Update(interval);
  // The bucket has been emptied, replaced or taken over.
  if (ErrorCodeOf(result) == v1::POLICY_VIOLATION || SuggestsLoss(result))
    result.Update(co_await ReportLoss(image_, reports_, result, /*manifest=*/std::nullopt));
  co_return result;
}

Future<absl::Status> BucketMaintenance::LookForLostObjects(Duration interval) {
  constexpr int kIntervalsBetweenSearches = 15;
  uncached_.reset();
  const Clock& clock = environment_.executor.clock();
  const MonotonicTime begin = clock.Now();
  // The search in a large bucket needs many requests, so it runs for at most 1 % of the time.
  if (image_.feature_level() < kCutLevel ||
      begin - searched_at_ < std::max(interval * kIntervalsBetweenSearches, search_time_ * 99))
    co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(uncached_,
                      environment_.open(image_.bucket().record().url(), /*is_new=*/false));
  const ObjectCheck check = co_await CheckAllObjectsExist(image_, *uncached_);
  const absl::Status& found = check.status;
  searched_at_ = clock.Now();
  search_time_ = found.ok() ? searched_at_ - begin : Duration();
  // Other errors do not mean that objects are lost. If the store fails, the uploads report that.
  if (ErrorCodeOf(found) != v1::POLICY_VIOLATION && !bucket::IsLostOrDamaged(found))
    co_return absl::OkStatus();
  co_return co_await ReportLoss(image_, reports_, found, check.manifest);
}

Future<absl::Status> BucketMaintenance::CheckIncompleteBucket() {
  // The check of a large bucket needs many requests, so it runs for at most a tenth of the time.
  co_await Delay(environment_.executor, check_time_ * 9);
  const Clock& clock = environment_.executor.clock();
  const MonotonicTime begin = clock.Now();
  const v1::BucketRecord checked = image_.bucket().record();
  CO_ASSIGN_OR_RETURN(uncached_, environment_.open(checked.url(), /*is_new=*/false));
  CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(uncached_->reads(), OwnerIn(image_)));
  absl::Status found = (co_await CheckAllObjectsExist(image_, *uncached_)).status;
  if (found.ok()) found = co_await CheckDamageIsRepaired(image_, *uncached_);
  check_time_ = ErrorCodeOf(found) == v1::POLICY_VIOLATION || bucket::IsLostOrDamaged(found)
                    ? clock.Now() - begin
                    : Duration();
  if (!found.ok())
    co_return MakeError(v1::STORAGE_ERROR, found.message(),
                        ". Run 'conclave bucket verify --repair'");
  co_return co_await SetIncomplete(checked, reports_, false);
}

Future<absl::Status> BucketMaintenance::Claim() {
  v1::ReportBucketRequest request;
  *request.mutable_bucket() = image_.bucket().record();
  bucket::Owner owner = OwnerIn(image_);
  CO_ASSIGN_OR_RETURN(const auto present, co_await bucket::FindOwner(session_.uploads()));
  if (!present || present->cluster != owner.cluster) {
    co_return MakeError(
        v1::POLICY_VIOLATION,
        "the bucket does not belong to this cluster any more. Another cluster may have "
        "been restored from it; see 'conclave bucket unset --help'");
  }
  // The recovered metadata may be from before a move, and the old address lacks the later records.
  const auto note = co_await session_.uploads().Get(kMoveNote);
  if (bucket::FailureOf(note.status()) != bucket::Failure::kNotFound)
    CO_RETURN_IF_ERROR(note.status());
  if (note.ok() && note->ToString() != request.bucket().url()) {
    const std::string url = ToValidUtf8(note->ToString().substr(0, 1000));
    CO_RETURN_IF_ERROR(environment_.open(url, /*is_new=*/false).status());
    request.mutable_bucket()->set_url(url);
    request.set_moves(true);
    co_return co_await reports_.Report(std::move(request));
  }
  owner.number = present->number;
  if (present->quorum != owner.quorum) {
    ++owner.number;
    CO_RETURN_IF_ERROR(co_await bucket::ClaimBucket(session_.uploads(), owner));
  }
  request.mutable_bucket()->set_owner(owner.number.value());
  request.mutable_bucket()->set_quorum_id(owner.quorum.ToBytes());
  co_return co_await reports_.Report(std::move(request));
}

// The purge of a topic ends when a second listing, some time after the last deletion, is empty.
Future<absl::Status> BucketMaintenance::Purge(Duration interval) {
  const Clock& clock = session_.deletions().executor().clock();
  v1::ReportBucketRequest request;
  request.mutable_bucket()->set_id(image_.bucket().record().id());
  const bucket::Owner owner = OwnerIn(image_);
  const std::set<TopicId> topics = uploader_.purged_topics();
  std::erase_if(next_purge_,
                [&topics](const auto& entry) { return !topics.contains(entry.first); });
  for (const TopicId topic : topics) {
    const bool is_repeated = next_purge_.contains(topic);
    if (is_repeated && clock.Now() < next_purge_[topic]) continue;
    bucket::GarbageSweep sweep(session_.deletions(), owner);
    CO_RETURN_IF_ERROR(co_await sweep.PurgeTopic(topic));
    next_purge_[topic] = clock.Now() + interval * 4;
    if (is_repeated && sweep.deleted_objects() == 0) request.add_purged_topics(topic.ToBytes());
  }
  if (request.purged_topics().empty()) co_return absl::OkStatus();
  co_return co_await reports_.Report(std::move(request));
}

void BucketMaintenance::AddTo(v1::BucketReport& report, Duration interval) const {
  cuts_.AddTo(report, interval);
  for (const Duty* duty : {&purge_, &check_, &backup_}) {
    if (!duty->last_result.ok())
      report.set_problem(ToValidUtf8(std::string(duty->last_result.message())));
  }
}

}  // namespace conclave::broker
