#include "broker/server/bucket/bucket_setup.h"

#include <map>

#include "absl/strings/str_cat.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/server/bucket/backup_survey.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/bucket/metadata_backup.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/partition_tier.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_url.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/probe.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/replication_methods.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/metadata_records.pb.h"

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
  return CheckMaySetBucket(image, request.url(), request.purpose() != v1::SetBucketRequest::NEW);
}

Future<absl::StatusOr<v1::SetBucketResponse>> BucketSetup::Set(v1::SetBucketRequest request) {
  const MetadataImage& image = environment_.image;
  const bool is_new = request.purpose() == v1::SetBucketRequest::NEW;
  const bool is_rehearsal = request.purpose() == v1::SetBucketRequest::REHEARSAL;
  v1::SetBucketResponse response;
  if (is_new && BucketOwnerOf(image) != 0 && image.bucket().record().url() == request.url())
    co_return response;
  CO_RETURN_IF_ERROR(CheckCluster(request));

  v1::ReportBucketRequest report;
  v1::BucketRecord& bucket = *report.mutable_bucket();
  bucket.set_url(request.url());
  // A repeated restore continues the unfinished one.
  bucket.set_id(image.bucket().is_set() ? image.bucket().record().id() : random_.Next() | 1);
  bucket.set_quorum_id(image.history().quorum.ToBytes());
  bucket.set_is_rehearsal(is_rehearsal);
  CO_RETURN_IF_ERROR(OnBroker(environment_.self, Open(request.url(), is_new).status()));
  auto claim = is_new ? ClaimUnused(request.url()) : ClaimForRestore(request.url(), is_rehearsal);
  CO_ASSIGN_OR_RETURN(const int32_t owner, co_await claim);
  bucket.set_owner(owner);
  if (!is_new) {
    // The broker reads the backup again after the claim. Until the claim, the old cluster could
    // delete objects that an earlier backup needs.
    CO_ASSIGN_OR_RETURN(auto backup, co_await bucket::LoadMetadataBackup(client()));
    if (!backup) co_return NoBackup();
    *report.mutable_backup() = *std::move(backup);
    CO_ASSIGN_OR_RETURN(response, co_await SurveyBackup(session_->reads(), image, report));
  }
  CO_RETURN_IF_ERROR(co_await environment_.reports.Report(std::move(report)));
  co_return response;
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

Future<absl::StatusOr<int32_t>> BucketSetup::ClaimForRestore(std::string url, bool is_rehearsal) {
  CO_ASSIGN_OR_RETURN(const auto present, co_await bucket::FindOwner(client()));
  CO_ASSIGN_OR_RETURN(const auto backup, co_await bucket::LoadMetadataBackup(client()));
  if (!present || !backup) co_return NoBackup();
  CO_RETURN_IF_ERROR(co_await ProbeOnAllBrokers(url, !is_rehearsal));
  bucket::Owner owner{present->number, environment_.image.cluster_id(),
                      environment_.image.history().quorum};
  // If this cluster has written the backup itself, it must claim the next owner number, too.
  const bool is_claimed = *present == owner && backup->cluster_id() != owner.cluster.ToBytes();
  if (is_rehearsal || is_claimed) co_return owner.number.value();
  // A client may have created a topic meanwhile, and the claim cannot be undone.
  CO_RETURN_IF_ERROR(CheckMaySetBucket(environment_.image, url, /*is_restore=*/true));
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
  std::map<BrokerId, std::string> endpoints;
  for (const auto& [id, broker] : environment_.image.brokers()) {
    if (!broker.fenced) endpoints[id] = broker.endpoint;
  }
  auto calls = CallNodes(
      environment_.transport, endpoints, replication_methods::kProbeBucket,
      [&request](BrokerId) { return request; }, environment_.executor.clock().Now() + kProbeTimeout,
      environment_.executor);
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
