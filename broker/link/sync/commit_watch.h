#ifndef CONCLAVE_BROKER_LINK_SYNC_COMMIT_WATCH_H_
#define CONCLAVE_BROKER_LINK_SYNC_COMMIT_WATCH_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "broker/link/sync/offset_sync.h"
#include "common/base/types/time.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::link {

// Remembers when each group has last changed its offsets at the source without having members. A
// consumer that assigns its own partitions is visible only by such commits. Not thread-safe.
class CommitWatch {
 public:
  // Returns the question about a group, for a caller that has just read `group` from the source.
  static v1::FindQuietTimesRequest::Group QuestionFor(const std::string& name,
                                                      const MirroredGroup& group);

  // Compares the groups of the source with those of the previous call.
  void Observe(const MirroredGroups& groups, MonotonicTime now);
  // See v1::FindQuietTimesResponse.
  v1::FindQuietTimesResponse Answer(const v1::FindQuietTimesRequest& request,
                                    MonotonicTime now) const;

 private:
  struct WatchedTopic {
    uint32_t checksum = 0;
    // When the checksum was first seen; nullopt if members have committed these offsets.
    std::optional<MonotonicTime> changed_at = std::nullopt;
  };
  struct WatchedGroup {
    bool has_members = false;
    std::map<std::string, WatchedTopic> topics;
  };

  int64_t QuietMilliseconds(const v1::FindQuietTimesRequest::Group& asked, MonotonicTime now) const;

  std::map<std::string, WatchedGroup> groups_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_COMMIT_WATCH_H_
