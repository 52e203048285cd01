#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SERVICE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/bucket_maintenance.h"
#include "broker/server/bucket/bucket_reporter.h"
#include "broker/server/bucket/bucket_setup.h"
#include "broker/server/bucket/metadata_barrier.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/task_host.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Runs all work of a broker for its bucket on one executor, so that no shard ever waits for the
// store (docs/decisions/0080-tiers-in-the-broker.md).
//
// Thread-safe. The references must outlive it, and it must outlive its futures. Destroy it after
// all executors have stopped.
class BucketService {
 public:
  // The clients and writers of the current bucket, for work that runs on the bucket's executor.
  struct Opened {
    Opened(std::shared_ptr<BucketClientSet> opened, const MetadataImage& image,
           BucketReporter& reports, Random random)
        : id(image.bucket().record().id()),
          session(std::move(opened)),
          writers(image, *session, reports, random) {}

    const uint64_t id;
    const std::shared_ptr<BucketClientSet> session;
    TierWriterRegistry writers;
  };

  struct Environment {
    Executor& executor;
    BucketOpener open;
    Transport& transport;
    Random random;
    // Creates a client for the active controller, with responses on `executor`. The argument gives
    // that client access to this service's metadata.
    std::function<std::unique_ptr<FailoverCaller>(std::function<const MetadataImage&()>)>
        controllers;
  };

  BucketService(BrokerId self, ClusterId cluster_id, BucketConfig config, Environment environment);

  void AddMethods(MethodTable& table);
  // Applies new cluster metadata. Call this before the shards get the same metadata.
  void OnMetadata(const MetadataImage& image);
  // Reports that OnMetadata() has got all metadata that was committed at `time`.
  void OnMetadataConfirmed(MonotonicTime time) { barrier_.Confirm(time); }
  void SetConfig(const BucketConfig& config);

  // Read() and Change() run `work(Opened&)` on the bucket's executor. They return the result on
  // `caller`, which must be the current executor. `work` must own what it uses. Result must be an
  // absl::Status or an absl::StatusOr. They fail with STORAGE_ERROR if the bucket with this id
  // cannot be used.
  //
  // `manifest` names the manifest that `work` reads. A read is cancelled ten seconds after its
  // caller stops waiting. A change is never cancelled.
  template <class Result, class Work>
  Future<Result> Read(Executor& caller, uint64_t bucket_id, v1::TierRecord manifest, Work work) {
    return Call<Result>(caller, bucket_id, std::move(manifest), std::move(work));
  }
  template <class Result, class Work>
  Future<Result> Change(Executor& caller, uint64_t bucket_id, Work work) {
    return Call<Result>(caller, bucket_id, std::nullopt, std::move(work));
  }

  // Returns the status of the bucket, which is at most one second old; nullopt if the cluster has
  // no bucket.
  std::optional<v1::BucketReport> Report() const;

 private:
  struct Canceller {
    ~Canceller();

    TaskHost* tasks;
    TaskHost::Id task;
  };

  static absl::Status StatusOf(const absl::Status& status) { return status; }
  template <class T>
  static absl::Status StatusOf(const absl::StatusOr<T>& value) {
    return value.status();
  }

  // `read` is the manifest of a read, and nullopt for a change.
  template <class Result, class Work>
  Future<Result> Call(Executor& caller, uint64_t bucket_id, std::optional<v1::TierRecord> read,
                      Work work) {
    const typename Future<Result>::Promise result;
    auto serve = [this, &caller, bucket_id, read, result, work = std::move(work),
                  opened = std::shared_ptr<Opened>()]() mutable -> Future<bool> {
      const absl::Status usable = Use(bucket_id, opened);
      std::optional<Result> value;
      if (usable.ok()) value.emplace(co_await work(*opened));
      if (!usable.ok()) value.emplace(usable);
      if (read) NoteRead(*read, StatusOf(*value));
      caller.Post([result, value = *std::move(value)]() mutable { result.Set(std::move(value)); });
      co_return true;
    };
    Canceller canceller{read ? &tasks_ : nullptr, tasks_.Post(std::move(serve))};
    Result value = co_await result.future();
    canceller.tasks = nullptr;
    co_return value;
  }

  // Adds a method whose handler is a coroutine.
  template <class Request, class Response, class Handle>
  void AddMethod(MethodTable& table, const Method<Request, Response>& method, Handle handle);
  absl::StatusOr<std::shared_ptr<BucketClientSet>> OpenSession(const std::string& url, bool is_new);
  absl::Status Use(uint64_t bucket_id, std::shared_ptr<Opened>& opened) const;
  void NoteRead(const v1::TierRecord& manifest, const absl::Status& result);
  BucketSetup::Environment SetupEnvironment();
  void FollowMetadata();
  void EverySecond();
  void PublishReport();

  const BrokerId self_;
  const ClusterId cluster_id_;
  BucketConfig config_;
  Environment environment_;
  Executor& executor_;
  MetadataImage image_;
  MetadataBarrier barrier_{executor_};
  const std::unique_ptr<FailoverCaller> controllers_;
  BucketReporter reports_;

  // The id and the URL of the bucket that the broker has last tried to open, and the result.
  uint64_t bucket_id_ = 0;
  std::string url_;
  absl::StatusOr<std::shared_ptr<Opened>> opened_;
  std::unique_ptr<BucketMaintenance> duties_;
  // If this report fails, the next failed read repeats it.
  std::optional<Future<absl::Status>> reported_loss_;
  absl::Status read_error_;
  MonotonicTime read_error_at_;
  bool is_ticking_ = false;
  TaskHost tasks_;

  mutable Mutex mutex_;
  std::optional<v1::BucketReport> report_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_SERVICE_H_
