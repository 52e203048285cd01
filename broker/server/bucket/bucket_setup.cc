#include "broker/server/bucket/bucket_setup.h"

#include <glog/logging.h>

#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "broker/bucket/cut_objects.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/server/bucket/backup_survey.h"
#include "broker/server/bucket/cut_reader.h"
#include "broker/server/bucket/restore_cut.h"
#include "broker/server/bucket/tier_verification.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/buffer/buffer.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/probe.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/replication_methods.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kProbeTimeout = Duration::Seconds(30);

absl::Status OnBroker(BrokerId broker, const absl::Status& status) {
  if (status.ok()) return status;
  return MakeError(ErrorCodeOf(status), "broker ", broker.value(),
                   " cannot use the bucket: ", status.message());
}

absl::Status NoBackup() {
  return MakeError(v1::RESOURCE_NOT_FOUND,
                   "the bucket has no backup of a cluster. Check its URL, including the prefix");
}

bool ClaimsBucket(const v1::SetBucketRequest& request) {
  return request.purpose() == v1::SetBucketRequest::RESTORE;
}

// A purged topic cannot come back with its id.
absl::Status CheckLacksTopicsOf(const MetadataImage& image, const v1::MetadataBackup& backup) {
  for (const v1::TopicBackup& each : backup.topics()) {
    const TopicId id = TopicId::FromBytes(each.topic().topic_id()).value_or(TopicId());
    if (!image.bucket().is_set() && image.FindTopicIncludingDeleted(id) != nullptr)
      return MakeError(v1::POLICY_VIOLATION, "this cluster has the topic ", each.topic().name(),
                       " of the backup already. Restore into a new cluster");
  }
  return absl::OkStatus();
}

Future<absl::Status> CheckHasNotMoved(bucket::BucketClient& client, std::string url) {
  const auto note = co_await client.Get(kMoveNote);
  if (bucket::FailureOf(note.status()) == bucket::Failure::kNotFound) co_return absl::OkStatus();
  if (!note.ok() || note->ToString() == url) co_return note.status();
  co_return MakeError(
      v1::POLICY_VIOLATION, "this bucket has moved to ",
      ToValidUtf8(note->ToString().substr(0, 1000)),
      ", which has the newer records. To restore this old copy nevertheless, delete its object ",
      kMoveNote);
}

}  // namespace

absl::StatusOr<BucketClientSet*> BucketSetup::Open(const std::string& url, bool is_new) {
  if (url.empty())
    return MakeError(v1::INVALID_REQUEST, "there is no bucket; see 'conclave bucket set --help'");
  ASSIGN_OR_RETURN(session_, environment_.open(url, is_new));
  return session_.get();
}

std::string BucketSetup::NewProbeName() { return absl::StrCat(absl::Hex(random_.Next())); }

absl::Status BucketSetup::CheckCluster(const v1::SetBucketRequest& request) const {
  const MetadataImage& image = environment_.image;
  const Broker* self = image.FindBroker(environment_.self);
  if (self == nullptr || self->fenced)
    return MakeError(v1::NOT_READY, "this broker is not active; try again");
  // The error must not repeat a URL with a password.
  RETURN_IF_ERROR(bucket::BucketUrl::Parse(request.url()).status());
  if (!v1::SetBucketRequest::Purpose_IsValid(request.purpose()))
    return MakeError(v1::INVALID_REQUEST, "the purpose is unknown");
  if (request.purpose() != v1::SetBucketRequest::NEW && image.feature_level() < kCutLevel)
    return MakeError(v1::UNSUPPORTED_VERSION, "a restore or a move needs feature level ", kCutLevel,
                     ". Upgrade all nodes, and run 'conclave cluster upgrade'");
  if (request.purpose() == v1::SetBucketRequest::MOVE) return absl::OkStatus();
  return CheckMaySetBucket(image, request.url(), request.purpose() != v1::SetBucketRequest::NEW,
                           request.allow_deletion());
}

Future<absl::StatusOr<v1::SetBucketResponse>> BucketSetup::Set(v1::SetBucketRequest request) {
  const MetadataImage& image = environment_.image;
  const bool is_new = request.purpose() == v1::SetBucketRequest::NEW;
  const bool is_rehearsal = request.purpose() == v1::SetBucketRequest::REHEARSAL;
  v1::SetBucketResponse response;
  if (is_new && BucketOwnerOf(image) != 0 && image.bucket().record().url() == request.url())
    co_return response;
  CO_RETURN_IF_ERROR(CheckCluster(request));
  if (request.purpose() == v1::SetBucketRequest::MOVE) {
    CO_RETURN_IF_ERROR(co_await Move(request.url()));
    co_return response;
  }

  v1::ReportBucketRequest report;
  v1::BucketRecord& bucket = *report.mutable_bucket();
  bucket.set_url(request.url());
  // A repeated restore continues the unfinished one.
  bucket.set_id(image.bucket().is_set() ? image.bucket().record().id() : random_.Next() | 1);
  bucket.set_quorum_id(image.history().quorum.ToBytes());
  bucket.set_is_rehearsal(is_rehearsal);
  CO_RETURN_IF_ERROR(OnBroker(environment_.self, Open(request.url(), is_new).status()));
  auto claim = is_new ? ClaimUnused(request.url()) : ClaimForRestore(request);
  CO_ASSIGN_OR_RETURN(const int32_t owner, co_await claim);
  bucket.set_owner(owner);
  if (!is_new) {
    CO_ASSIGN_OR_RETURN(response, co_await PlanRestore(request, report));
  }
  if (request.purpose() != v1::SetBucketRequest::PREVIEW)
    CO_RETURN_IF_ERROR(co_await environment_.reports.Report(std::move(report)));
  co_return response;
}

Future<absl::StatusOr<v1::SetBucketResponse>> BucketSetup::PlanRestore(
    const v1::SetBucketRequest& request, v1::ReportBucketRequest& report) {
  // The broker reads the backup again after the claim. Until the claim, the old cluster could
  // delete objects that an earlier backup needs.
  CO_ASSIGN_OR_RETURN(auto backup, co_await bucket::LoadMetadataBackup(client()));
  if (!backup) co_return NoBackup();
  *report.mutable_backup() = *std::move(backup);
  report.set_allow_deletion(request.allow_deletion());
  CO_ASSIGN_OR_RETURN(auto response,
                      co_await SurveyBackup(session_->reads(), environment_.image, report));
  // An unfinished restore continues with the cut that it has stored.
  const bool stores_cut = ClaimsBucket(request) && !environment_.image.bucket().is_set();
  const bucket::OwnerNumber owner(report.bucket().owner());
  CO_RETURN_IF_ERROR(co_await ChooseRestoreCut(
      client(), bucket::OwnerNumber(owner.value() - stores_cut), request.cut(), report, response));
  if (stores_cut)
    CO_RETURN_IF_ERROR(
        (co_await bucket::StoreCut(client(), owner, FirstCutOfNewOwner(report.cut()), random_))
            .status());
  co_return response;
}

Future<absl::Status> BucketSetup::Move(std::string url) {
  v1::ReportBucketRequest report;
  v1::BucketRecord& record = *report.mutable_bucket() = environment_.image.bucket().record();
  if (record.url().empty() || record.is_rehearsal())
    co_return MakeError(v1::POLICY_VIOLATION,
                        "the cluster owns no bucket; see 'conclave bucket set --help'");
  CO_RETURN_IF_ERROR(OnBroker(environment_.self, Open(url).status()));
  const bucket::Owner owner{bucket::OwnerNumber(record.owner()), environment_.image.cluster_id(),
                            QuorumId::FromBytes(record.quorum_id()).value_or(QuorumId())};
  CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(client(), owner));
  CO_RETURN_IF_ERROR(co_await ProbeOnAllBrokers(url, /*may_write=*/true));
  const absl::Status complete =
      (co_await CheckAllObjectsExist(environment_.image, *session_)).status;
  if (!complete.ok())
    co_return MakeError(v1::POLICY_VIOLATION, complete.message(),
                        ". Copy all objects from the old address to the new one, and try again");
  const std::string old_url = std::exchange(*record.mutable_url(), url);
  report.set_moves(true);
  CO_RETURN_IF_ERROR(co_await environment_.reports.Report(std::move(report)));
  if (old_url != url) {
    const absl::Status noted = co_await LeaveMoveNote(old_url, url);
    LOG_IF(WARNING, !noted.ok()) << "the old address of the bucket gets no note of the move: "
                                 << Describe(noted);
  }
  // The object "moved-to" must not stay at the new address. It is there if both addresses lead to
  // the same store, or if the operator has copied it.
  co_return co_await client().Delete(kMoveNote);
}

Future<absl::Status> BucketSetup::LeaveMoveNote(std::string old_url, std::string url) {
  CO_ASSIGN_OR_RETURN(old_session_, environment_.open(old_url, /*is_new=*/false));
  CO_RETURN_IF_ERROR(
      co_await bucket::CheckOwner(old_session_->uploads(), OwnerIn(environment_.image)));
  co_return co_await old_session_->uploads().Put(kMoveNote, Buffer(std::move(url)));
}

Future<absl::StatusOr<v1::VerifyBucketResponse>> BucketSetup::Verify(
    v1::VerifyBucketRequest request) {
  // With old metadata, the check would miss the newest objects, and look for deleted ones.
  if (!request.has_position()) CO_RETURN_IF_ERROR(co_await environment_.barrier.Wait());
  const MetadataImage& image = environment_.image;
  CO_RETURN_IF_ERROR(Open(image.bucket().record().url()).status());
  const bool may_write = BucketOwnerOf(image) != 0 && image.feature_level() >= kCutLevel;
  if (request.repairs() && !may_write)
    co_return MakeError(
        v1::POLICY_VIOLATION, "a repair needs feature level ", kCutLevel,
        ", and a cluster that may write to its bucket; see 'conclave cluster health'");
  if (request.repairs() && !request.has_position())
    CO_RETURN_IF_ERROR(co_await bucket::ClaimBucket(client(), OwnerIn(image)));
  std::set<PartitionId> damaged;
  CO_ASSIGN_OR_RETURN(const auto response, co_await VerifyTiers(image, environment_.barrier,
                                                                *session_, request, damaged));
  if (!may_write) co_return response;
  // The disks may have the last copy of these records, so the repair does not wait for an operator.
  if (!damaged.empty()) {
    absl::Status noted = co_await bucket::CheckOwner(client(), OwnerIn(image));
    for (auto id = damaged.begin(); noted.ok() && id != damaged.end(); ++id)
      noted = co_await StoreDamageNote(client(), *id);
    LOG_IF(WARNING, !noted.ok()) << "cannot note the damage in the bucket: " << Describe(noted);
    CO_RETURN_IF_ERROR(co_await SetIncomplete(image.bucket().record(), environment_.reports, true));
  }
  // An operator may have put back the object for which a rebuild has failed.
  if (request.repairs() && !request.has_position()) damaged.insert(PartitionId());
  for (const PartitionId& id : damaged) CO_RETURN_IF_ERROR(co_await RequestRebuild(id));
  co_return response;
}

Future<absl::Status> BucketSetup::RequestRebuild(PartitionId id) {
  v1::RebuildTierRequest request;
  request.set_cluster_id(environment_.image.cluster_id().ToBytes());
  request.set_topic_id(id.topic.ToBytes());
  request.set_partition(id.index.value());
  auto calls = CallNodes(
      environment_.transport, EndpointsOfActiveBrokers(environment_.image),
      replication_methods::kRebuildTier, [&request](BrokerId) { return request; },
      environment_.executor.clock().Now() + kProbeTimeout, environment_.executor);
  absl::Status result;
  for (const auto& [broker, answer] : co_await calls) result.Update(answer.status());
  co_return result;
}

Future<absl::StatusOr<int32_t>> BucketSetup::ClaimUnused(std::string url) {
  const bucket::Owner owner{bucket::OwnerNumber(1), environment_.image.cluster_id(),
                            environment_.image.history().quorum};
  CO_ASSIGN_OR_RETURN(const auto present, co_await bucket::FindOwner(client()));
  CO_ASSIGN_OR_RETURN(const auto backup, co_await bucket::LoadMetadataBackup(client()));
  // An earlier attempt of this request may have claimed the bucket.
  if (backup || (present && *present != owner)) {
    co_return MakeError(
        v1::POLICY_VIOLATION, "the bucket has been used by ",
        present && present->cluster == owner.cluster ? "this cluster before" : "another cluster",
        ". Choose another prefix, or restore its contents into a new cluster with "
        "'conclave bucket restore'");
  }
  CO_RETURN_IF_ERROR(co_await ProbeOnAllBrokers(url, /*may_write=*/true));
  if (!present) CO_RETURN_IF_ERROR(co_await bucket::ClaimBucket(client(), owner));
  co_return owner.number.value();
}

Future<absl::StatusOr<int32_t>> BucketSetup::ClaimForRestore(const v1::SetBucketRequest& request) {
  CO_ASSIGN_OR_RETURN(const auto present, co_await bucket::FindOwner(client()));
  CO_ASSIGN_OR_RETURN(const auto backup, co_await bucket::LoadMetadataBackup(client()));
  if (!present || !backup) co_return NoBackup();
  CO_RETURN_IF_ERROR(co_await CheckHasNotMoved(client(), request.url()));
  CO_RETURN_IF_ERROR(CheckLacksTopicsOf(environment_.image, *backup));
  CO_RETURN_IF_ERROR(co_await ProbeOnAllBrokers(request.url(), ClaimsBucket(request)));
  bucket::Owner owner{present->number, environment_.image.cluster_id(),
                      environment_.image.history().quorum};
  // If this cluster has written the backup itself, it must claim the next owner number, too.
  const bool is_claimed = *present == owner && backup->cluster_id() != owner.cluster.ToBytes();
  if (!ClaimsBucket(request) || is_claimed) co_return owner.number.value();
  // A client may have created a topic meanwhile, and the claim cannot be undone.
  CO_RETURN_IF_ERROR(CheckCluster(request));
  ++owner.number;
  CO_RETURN_IF_ERROR(co_await bucket::ClaimBucket(client(), owner));
  co_return owner.number.value();
}

Future<absl::Status> BucketSetup::ProbeOnAllBrokers(std::string url, bool may_write) {
  v1::ProbeBucketRequest request;
  request.set_cluster_id(environment_.image.cluster_id().ToBytes());
  request.set_url(url);
  if (may_write) {
    request.set_probe(NewProbeName());
    CO_RETURN_IF_ERROR(
        OnBroker(environment_.self, co_await bucket::WriteProbe(client(), request.probe())));
  }
  auto calls = CallNodes(
      environment_.transport, EndpointsOfActiveBrokers(environment_.image),
      replication_methods::kProbeBucket, [&request](BrokerId) { return request; },
      environment_.executor.clock().Now() + kProbeTimeout, environment_.executor);
  const auto answers = co_await calls;
  absl::Status result;
  for (const auto& [id, answer] : answers) result.Update(OnBroker(id, answer.status()));
  if (may_write)
    result.Update(
        OnBroker(environment_.self, co_await bucket::RemoveProbe(client(), request.probe())));
  co_return result;
}

Future<absl::StatusOr<v1::ProbeBucketResponse>> BucketSetup::Probe(v1::ProbeBucketRequest request) {
  CO_RETURN_IF_ERROR(Open(request.url()).status());
  if (request.probe().empty()) {
    CO_ASSIGN_OR_RETURN(const auto owner, co_await bucket::FindOwner(client()));
    if (!owner) co_return NoBackup();
    co_return v1::ProbeBucketResponse();
  }
  if (request.probe().size() > 64 || !bucket::IsValidKey(request.probe()))
    co_return MakeError(v1::INVALID_REQUEST, "the name of the probe is invalid");
  CO_RETURN_IF_ERROR(co_await bucket::ReadProbe(client(), request.probe()));
  const std::string own = NewProbeName();
  CO_RETURN_IF_ERROR(co_await bucket::WriteProbe(client(), own));
  CO_RETURN_IF_ERROR(co_await bucket::RemoveProbe(client(), own));
  co_return v1::ProbeBucketResponse();
}

}  // namespace conclave::broker
