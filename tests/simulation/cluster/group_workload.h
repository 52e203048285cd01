#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_GROUP_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_GROUP_WORKLOAD_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/group/group_consumer.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// Members of a consumer group that use the client library and read a topic from its start.
// Depending on the seed, they commit automatically or after each poll.
//
// Checks that a committed offset never falls, and that members have received all records below it,
// except those that were deleted first. At the end, all records must be received and committed, and
// each partition must have an owner.
class GroupWorkload {
 public:
  // `recorder` and `coverage` must outlive this object.
  GroupWorkload(Cluster& cluster, const Random& random, Recorder& recorder, std::string topic,
                int partitions, int members, Coverage& coverage);
  ~GroupWorkload();

  void Start();
  std::vector<std::string> names() const;
  // Faults for a random member. Call them from events of the scheduler.
  void CrashMember();
  void PauseMember(Duration how_long);

  // Returns true if all records were received and committed, and every partition has an owner.
  bool IsAtEnd();
  // Returns the sum of all committed offsets that were seen.
  int64_t Committed() const;
  // Records the assignments of all members.
  void RecordEnd();

 private:
  // The state of a partition at a member.
  struct Share {
    bool owned = false;
    // Incremented each time the member starts to own the partition.
    uint64_t ownerships = 0;
    // Since then, the member has received the records below this offset, and may commit it.
    int64_t received = -1;
    int64_t committed = -1;
    // The earliest time at which the member may have read the committed offset of a partition that
    // it is about to own.
    history::Time free = 0;
  };
  // A commit in flight.
  struct Committing {
    size_t place = 0;
    size_t partition = 0;
    uint64_t ownerships = 0;
    int64_t offset = 0;
  };
  struct Member {
    int number = 0;
    std::unique_ptr<ClientHost> host;
    std::unique_ptr<client::GroupConsumer> consumer;
    uint64_t life = 0;
    MonotonicTime paused_until;
    // The name of the current process in the history.
    std::string process;
    // The earliest time at which the coordinator may have sent the next message.
    history::Time last_message = 0;
    std::vector<Share> shares;
  };

  void StartMember(Member& member);
  void OnEvent(Member& member, const client::GroupEvent& event);
  void OnEvent(Member& member, const client::ConsumerEvent& event);
  void TakenUp(Member& member, int partition);
  void RecordAssignment(Member& member);
  void Poll(Member& member);
  void Polled(Member& member, const client::PartitionRecords& part, history::Time invoke);
  // Commits the received records, if there are any, and then polls again.
  void CommitOrPoll(Member& member);
  // Records that the member may commit this offset at any time from now on. Returns the index of
  // the operation.
  size_t MayCommit(const Member& member, int partition, int64_t offset);
  void CommitDone(Member& member, const std::vector<Committing>& commits,
                  const absl::Status& status);
  bool IsStable() const;
  void ReadCommitted(Member& member);
  void Committed(const Member& member, const std::vector<int64_t>& at_least,
                 const client::GroupConsumer::Offsets& offsets, history::Time invoke);
  Duration Soon(int64_t max_ms) { return Duration::Milliseconds(random_.Between(1, max_ms)); }

  Cluster& cluster_;
  Recorder& recorder_;
  Random random_;
  // True if members commit after each poll, false if they commit automatically.
  const bool commits_itself_;
  const std::string topic_;
  const TopicId topic_id_;
  const int partitions_;
  Coverage& coverage_;
  std::vector<std::unique_ptr<Member>> members_;
  // For each partition and offset, whether any member has received the record, or has found it
  // deleted.
  std::vector<std::vector<bool>> polled_;
  // The greatest committed offset of each partition that was read, or -1.
  std::vector<int64_t> committed_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_GROUP_WORKLOAD_H_
