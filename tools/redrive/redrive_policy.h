#ifndef CONCLAVE_TOOLS_REDRIVE_REDRIVE_POLICY_H_
#define CONCLAVE_TOOLS_REDRIVE_REDRIVE_POLICY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "conclave/v1/share.pb.h"
#include "tools/redrive/dead_letter.h"

namespace conclave::tools {

// Decides which dead letters a redrive sends back, and where it must stop. It has no I/O. Not
// thread-safe.
class RedrivePolicy {
 public:
  struct Options {
    std::string group;
    // The topic with the dead letters.
    std::string topic;
    // The topics to which dead letters may be sent. The operator must list them: the group's
    // subscriptions cannot be trusted, because a worker can subscribe to any topic that it may
    // read. If the list is empty, only a dry run is possible.
    std::vector<std::string> destinations;
    // The consumer group whose committed offsets say how far earlier redrives have got.
    std::string progress_group;
    bool dry_run = false;
    bool trusts_copies = false;
    bool skips_invalid = false;
    // If these are not empty, only the letters with one of these ids, and with this text in their
    // error, are sent.
    std::vector<std::string> ids = {};
    std::string error = {};

    bool Selects(PartitionIndex partition, const DeadLetter& letter) const;
  };

  struct Counts {
    // The number of records sent back to each original topic, by topic name.
    std::map<std::string, int64_t> sent;
    int64_t invalid = 0;
    int64_t duplicates = 0;
  };

  // The original record of each dead letter; nullopt if it has been deleted, and an error if it
  // cannot be read.
  using Originals = std::map<DeadLetter::Origin, absl::StatusOr<std::optional<v1::Record>>>;

  // `options` must outlive this object.
  explicit RedrivePolicy(const Options& options) : options_(options) {}

  // Learns from `progress` which partitions the share group reads. Fails if the group does not read
  // a topic in Options::destinations.
  absl::Status SetProgress(const v1::DescribeShareOffsetsResponse& progress);
  // Returns a map whose keys are the original positions of `letters`. The caller reads the records
  // at these positions into the map, and passes it to Select().
  Originals OriginsOf(const std::vector<DeadLetter>& letters) const;
  // Returns OK if the redrive may go on after it has failed to read an original with the error
  // `why`.
  absl::Status OnUnreadable(const absl::Status& why) const;
  // Decides whether to send `letter` back to its topic. If so, appends the record to send to
  // `records`. `partition` is the partition that contains the dead letter. An error means that the
  // redrive must stop before this dead letter.
  absl::Status Select(const client::TopicPartition& partition, const DeadLetter& letter,
                      const Originals& originals, std::vector<client::ProducerRecord>& records);
  // Counts the result of a sent record. An error means that the redrive must stop.
  absl::Status OnSent(const std::string& topic, const absl::Status& result);
  const Counts& counts() const { return counts_; }

 private:
  bool IsDuplicate(const DeadLetter& letter, const client::ProducerRecord& record);

  const Options& options_;
  // The partitions of Options::destinations that the share group reads. Dead letters are sent only
  // to these partitions.
  std::set<client::TopicPartition> destinations_;
  // The original positions of recent dead letters, each with a hash of the contents, to detect
  // duplicates.
  std::set<std::pair<DeadLetter::Origin, size_t>> recent_;
  Counts counts_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_REDRIVE_REDRIVE_POLICY_H_
