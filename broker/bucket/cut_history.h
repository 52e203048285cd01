#ifndef CONCLAVE_BROKER_BUCKET_CUT_HISTORY_H_
#define CONCLAVE_BROKER_BUCKET_CUT_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// How far the bucket has each partition of the topics that are uploaded.
struct UploadedTopic {
  std::string name;
  std::vector<int64_t> ends;
};
using UploadedTopics = std::map<TopicId, UploadedTopic>;

// Returns the name of a partition that has not reached its end in `cut`; empty if the cut is
// consistent. The cut does not wait for a topic that is missing in `uploaded`.
std::string FindLaggingPartition(const v1::BackupCut& cut, const UploadedTopics& uploaded,
                                 const v1::CutChoice& choice = {});

// Knows the cuts in the bucket, and decides which of them a restore may still need. It has no I/O.
class CutHistory {
 public:
  // The history keeps at most this many cuts that wait for uploads.
  static constexpr size_t kMaxWaiting = 8;

  bool Has(const std::string& key) const { return cuts_.contains(key); }
  // Adds or replaces a cut. The keys of later cuts must be greater.
  void Add(const std::string& key, v1::BackupCut cut);
  // Forgets the cuts that are not among the sorted `keys`.
  void KeepOnly(const std::vector<std::string>& keys);

  // Returns the key of the newest consistent cut; empty if there is none.
  std::string NewestConsistent(const UploadedTopics& uploaded) const;
  // Returns the keys among `keys` whose objects may be deleted.
  std::vector<std::string> Obsolete(std::vector<std::string> keys,
                                    const UploadedTopics& uploaded) const;
  // Sets only the fields `unix_ms`, `omitted_groups` and `held_back_by`.
  v1::CutReport Report(const UploadedTopics& uploaded) const;

 private:
  // The cuts without their groups, by their keys.
  std::map<std::string, v1::BackupCut> cuts_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_CUT_HISTORY_H_
