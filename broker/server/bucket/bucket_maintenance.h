#ifndef CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_MAINTENANCE_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_MAINTENANCE_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/bucket_reporter.h"
#include "broker/server/bucket/bucket_setup.h"
#include "broker/server/bucket/cut_reader.h"
#include "broker/server/bucket/cut_uploader.h"
#include "broker/server/bucket/metadata_uploader.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Does the work that concerns the bucket as a whole: it finishes an interrupted restore, claims the
// bucket after a recovery of the quorum, uploads the metadata and the cuts, looks for lost objects,
// and deletes the objects of purged topics. The active broker with the lowest id does this. It is
// safe if several brokers do it at the same time.
//
// Not thread-safe; use it on the bucket's executor. The references must outlive it.
class BucketMaintenance {
 public:
  static bool AreOf(BrokerId broker, const MetadataImage& image);

  BucketMaintenance(BucketSetup::Environment environment, BucketClientSet& session, Random random)
      : environment_(std::move(environment)), session_(session), random_(random) {}

  // Starts the work that is due. `interval` is the value of bucket.upload.interval.ms.
  void Tick(Duration interval);
  void AddTo(v1::BucketReport& report, Duration interval) const;

 private:
  // The state of a periodic task, which backs off after an error.
  struct Duty {
    std::optional<Future<absl::Status>> running;
    absl::Status last_result;
    MonotonicTime not_before;
  };

  // Collects the result of the periodic task `duty` if it has finished. Returns true if the task
  // may start again.
  bool IsFree(Duty& duty, const char* what);
  Future<absl::Status> FinishRestore();
  Future<absl::Status> Claim();
  Future<absl::Status> Upload(Duration interval);
  // Lists the objects of all partitions from time to time, because nobody else notices a loss in an
  // idle topic. Sets v1::BucketRecord.is_incomplete if one is missing.
  Future<absl::Status> LookForLostObjects(Duration interval);
  // Clears v1::BucketRecord.is_incomplete when no object is missing any more.
  Future<absl::Status> CheckIncompleteBucket();
  Future<absl::Status> Purge(Duration interval);

  const BucketSetup::Environment environment_;
  const MetadataImage& image_ = environment_.image;
  BucketReporter& reports_ = environment_.reports;
  BucketClientSet& session_;
  Random random_;
  MetadataUploader uploader_{image_, session_.uploads(), random_.Fork("metadata")};
  CutReader cut_reader_{image_, environment_.transport, environment_.executor};
  CutUploader cuts_{image_, session_.uploads(), uploader_,
                    std::bind_front(&CutReader::Read, &cut_reader_), random_.Fork("cuts")};
  // For each purged topic, the time at which the broker lists its objects again. An upload may have
  // arrived after the last deletion.
  std::map<TopicId, MonotonicTime> next_purge_;
  // The clients of the last search for lost objects.
  std::shared_ptr<BucketClientSet> uncached_;
  // The time in which the last CheckIncompleteBucket() has found a loss.
  Duration check_time_;
  // The end and the duration of the last LookForLostObjects().
  MonotonicTime searched_at_ = environment_.executor.clock().Now();
  Duration search_time_;
  Duty check_;
  Duty backup_;
  Duty purge_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_BUCKET_MAINTENANCE_H_
