#ifndef CONCLAVE_CONTROLLER_BALANCE_LOAD_TRACKER_H_
#define CONCLAVE_CONTROLLER_BALANCE_LOAD_TRACKER_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "common/base/types/time.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/contents.h"
#include "common/data/metadata/partition.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// The sizes and rates of logs and disks, from successive answers of the brokers. The answers are
// from different moments, so the figures need not add up. Not thread-safe.
class LoadTracker {
 public:
  struct Log {
    DirectoryId directory;
    uint64_t bytes = 0;
    uint64_t appended_bytes = 0;
    uint64_t sent_bytes = 0;
    // How fast the log has grown in the last seconds, in bytes per second; 0 if unknown.
    double growth = 0;
    // True if the last answer of the broker has listed the log.
    bool is_current = false;
    int64_t end_offset = 0;
    // False for a new replica whose move has not finished. If the move is cancelled, the broker
    // deletes such a log at once.
    bool is_complete = false;
  };

  struct PartitionLoad {
    // The size of the leader's log; nullopt if no leader has reported it yet. For a tiered
    // partition, it is the size of the largest replica, because a new replica will grow to that
    // size.
    std::optional<uint64_t> bytes;
    // An estimate of the bytes that a new replica must copy. The rest of the log is in the bucket.
    uint64_t bytes_to_copy = 0;
    // The bytes per second that one replica appends and sends to consumers, averaged over minutes.
    double traffic = 0;
    std::vector<Log> logs;

    // Returns the partition's log in `directory`; nullptr if no such log was reported.
    const Log* In(DirectoryId directory) const;
  };

  struct Disk {
    // 0 if the broker does not know the size of the disk.
    uint64_t capacity = 0;
    uint64_t used = 0;
    // The size of logs that the broker has removed recently. Their files may still exist.
    uint64_t freed = 0;
    bool is_writable = false;
    // The broker pauses the copying of new replicas while the disk has fewer free bytes than this.
    uint64_t reserved = 0;
    uint64_t file_system = 0;
    // The broker's file.delete.delay.ms; zero if the answer lacks the setting.
    Duration deletion_delay = Duration();
  };

  // Updates the sizes and rates from the brokers' responses. `answers` must come from
  // DescribeBroker requests with `with_logs` and `with_settings`.
  void Update(const MetadataContents& metadata, const BrokerAnswers& answers, MonotonicTime now);

  // Returns an empty load for an unknown partition.
  const PartitionLoad& LoadOf(const PartitionId& id) const;
  // Returns the disk usage of a directory; nullptr if the brokers' latest responses do not include
  // the directory.
  const Disk* FindDisk(DirectoryId directory) const;

 private:
  struct Removal {
    MonotonicTime at;
    DirectoryId directory;
    uint64_t bytes = 0;
    PartitionId partition;
    bool was_complete = false;
    // How long the broker keeps the files, according to its latest answer.
    Duration delay = Duration();
  };

  void ReadAnswer(const MetadataContents& metadata, const v1::DescribeBrokerResponse& answer,
                  double seconds);
  void ReadLog(const v1::LogDescription& described, DirectoryId directory,
               const Partition& partition, double seconds, PartitionLoad& load);
  void ApplyTiers(const BucketState& bucket);
  // Forgets the logs that are gone, and counts their sizes as freed.
  void Sweep(const MetadataContents& metadata, MonotonicTime now);
  // Adds the removed logs whose files may still exist to `Disk::freed`, and forgets the others.
  void CountRemovals(const MetadataContents& metadata, MonotonicTime now);

  std::optional<MonotonicTime> updated_at_;
  std::map<TopicId, std::vector<PartitionLoad>> topics_;
  std::map<DirectoryId, Disk> disks_;
  std::deque<Removal> removals_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_LOAD_TRACKER_H_
