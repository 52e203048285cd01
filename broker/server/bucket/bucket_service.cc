#include "broker/server/bucket/bucket_service.h"

#include "absl/strings/str_cat.h"
#include "broker/server/bucket/bucket_setup.h"
#include "broker/server/bucket/tier_verification.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/replication_methods.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

// A fetch may end before its read does. The read goes on, so that the next fetch finds it in the
// cache.
constexpr Duration kAbandonedReadTime = Duration::Seconds(10);
constexpr Duration kReadErrorTime = Duration::Seconds(60);

}  // namespace

BucketService::Canceller::~Canceller() {
  if (tasks != nullptr) tasks->Cancel(task, kAbandonedReadTime);
}

BucketService::BucketService(BrokerId self, ClusterId cluster_id, BucketConfig config,
                             Environment environment)
    : self_(self),
      cluster_id_(cluster_id),
      config_(std::move(config)),
      environment_(std::move(environment)),
      executor_(environment_.executor),
      controllers_(environment_.controllers([this]() -> const MetadataImage& { return image_; })),
      reports_(*controllers_, executor_),
      tasks_(executor_) {}

template <class Request, class Response, class Handle>
void BucketService::AddMethod(MethodTable& table, const Method<Request, Response>& method,
                              Handle handle) {
  table.Unary(
      method, executor_,
      [this, handle](Request request, const RequestContext&, Responder<Response> respond) {
        if (!request.cluster_id().empty() && request.cluster_id() != cluster_id_.ToBytes()) {
          return respond(
              MakeError(v1::INCONSISTENT_CLUSTER_ID, "the request is for another cluster"));
        }
        // The sessions of the handler live as long as the task.
        BucketSetup setup(SetupEnvironment(), Random(environment_.random.Next()));
        tasks_.Post([handle, request = std::move(request), respond = std::move(respond),
                     setup = std::move(setup)]() mutable -> Future<bool> {
          respond(co_await handle(setup, request));
          co_return true;
        });
      });
}

BucketSetup::Environment BucketService::SetupEnvironment() {
  return {.self = self_,
          .image = image_,
          .barrier = barrier_,
          .reports = reports_,
          .transport = environment_.transport,
          .executor = executor_,
          .open = std::bind_front(&BucketService::OpenSession, this)};
}

void BucketService::AddMethods(MethodTable& table) {
  AddMethod(table, admin_methods::kSetBucket,
            [](BucketSetup& setup, const auto& request) { return setup.Set(request); });
  AddMethod(table, replication_methods::kProbeBucket,
            [](BucketSetup& setup, const auto& request) { return setup.Probe(request); });
  AddMethod(table, admin_methods::kVerifyBucket,
            [](BucketSetup& setup, const auto& request) { return setup.Verify(request); });
}

absl::StatusOr<std::shared_ptr<BucketClientSet>> BucketService::OpenSession(const std::string& url,
                                                                            bool is_new) {
  return BucketClientSet::Open(url, is_new, config_, environment_.open, executor_,
                               Random(environment_.random.Next()));
}

void BucketService::OnMetadata(const MetadataImage& image) {
  executor_.Post([this, image = std::make_shared<const MetadataImage>(image)] {
    // The duties must not go on with the metadata of another bucket.
    if (image->bucket().record().id() != bucket_id_) duties_.reset();
    image_ = *image;
    FollowMetadata();
  });
}

void BucketService::SetConfig(const BucketConfig& config) {
  executor_.Post([this, config] { config_ = config; });
}

void BucketService::FollowMetadata() {
  executor_.CheckCurrent();
  const v1::BucketRecord& bucket = image_.bucket().record();
  const bool has_moved = std::exchange(url_, bucket.url()) != bucket.url();
  if (std::exchange(bucket_id_, bucket.id()) == bucket.id()) {
    if (!has_moved) return;
    // The writers stay, because each leadership may have only one.
    if (opened_.ok()) return (*opened_)->session->Move(bucket.url(), config_, environment_.open);
  }
  opened_ = absl::StatusOr<std::shared_ptr<Opened>>();
  read_error_ = absl::OkStatus();
  if (image_.bucket().is_set()) {
    const auto session = OpenSession(bucket.url(), /*is_new=*/false);
    if (session.ok()) {
      opened_ =
          std::make_shared<Opened>(*session, image_, reports_, Random(environment_.random.Next()));
      LOG(INFO) << "the cluster has the bucket " << bucket.url();
    } else {
      opened_ = session.status();
      LOG(ERROR) << "cannot use the bucket " << bucket.url() << ": " << Describe(session.status());
    }
  }
  if (!std::exchange(is_ticking_, true)) EverySecond();
}

absl::Status BucketService::Use(uint64_t bucket_id, std::shared_ptr<Opened>& opened) const {
  executor_.CheckCurrent();
  if (bucket_id == 0 || bucket_id != bucket_id_)
    return MakeError(v1::STORAGE_ERROR, "the bucket of the cluster has changed; try again");
  if (!opened_.ok()) return MakeError(v1::STORAGE_ERROR, std::string(opened_.status().message()));
  opened = *opened_;
  return absl::OkStatus();
}

void BucketService::NoteRead(const v1::TierRecord& manifest, const absl::Status& result) {
  if (result.ok()) return;
  const MonotonicTime now = executor_.clock().Now();
  LOG_IF(WARNING, read_error_.ok()) << "cannot read from the bucket: " << Describe(result);
  read_error_ = result;
  read_error_at_ = now;
  if (!SuggestsLoss(result) || (reported_loss_ && !reported_loss_->is_ready())) return;
  // A newer manifest can explain a missing object, but not a damaged one.
  const bool is_missing = bucket::FailureOf(result) == bucket::Failure::kNotFound;
  reported_loss_.emplace(
      ReportLoss(image_, reports_, result, is_missing ? std::optional(manifest) : std::nullopt));
}

void BucketService::EverySecond() {
  is_ticking_ = image_.bucket().is_set();
  if (is_ticking_) executor_.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  if (executor_.clock().Now() - read_error_at_ > kReadErrorTime) read_error_ = absl::OkStatus();
  if (opened_.ok()) (*opened_)->writers.Prune();
  if (opened_.ok() && BucketMaintenance::AreOf(self_, image_)) {
    if (duties_ == nullptr) {
      duties_ = std::make_unique<BucketMaintenance>(SetupEnvironment(), *(*opened_)->session,
                                                    Random(environment_.random.Next()));
    }
    duties_->Tick(config_.upload_interval);
  } else {
    duties_.reset();
  }
  PublishReport();
}

void BucketService::PublishReport() {
  std::optional<v1::BucketReport> report;
  if (image_.bucket().is_set()) {
    report.emplace();
    if (!read_error_.ok())
      report->set_problem(ToValidUtf8(
          absl::StrCat("a read has failed in the last minute: ", read_error_.message())));
    if (!opened_.ok()) report->set_problem(ToValidUtf8(std::string(opened_.status().message())));
    if (opened_.ok()) (*opened_)->session->AddCounters(*report);
    if (duties_ != nullptr) duties_->AddTo(*report, config_.upload_interval);
  }
  const MutexLock lock(mutex_);
  report_ = std::move(report);
}

std::optional<v1::BucketReport> BucketService::Report() const {
  const MutexLock lock(mutex_);
  return report_;
}

}  // namespace conclave::broker
