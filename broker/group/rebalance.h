#ifndef CONCLAVE_BROKER_GROUP_REBALANCE_H_
#define CONCLAVE_BROKER_GROUP_REBALANCE_H_

#include <set>
#include <string>

#include "broker/group/group_record_writer.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"

// Computes how a group changes (KIP-848): first the target assignment from the members, then the
// next steps of each member towards its target. All changes are added to a GroupRecordWriter.
namespace conclave::group {

enum class Subscribers { kAll, kWithStream };

// Returns the topics that these members have named, and the existing topics that match their
// patterns. It reads the topics of each pattern once, however many members have that pattern.
std::set<std::string> SubscribedTopics(const Group& group, Subscribers which,
                                       const TopicView& topics);

// Returns the assignor that most members request. If several are equally popular, the first one in
// the enumeration wins. The assignors of members with the classic protocol do not count.
Assignor ChosenAssignor(const Group& group);

// Commits offset 0 for partitions that are newer than the current targets: partitions that were
// added to a topic, and topics that were created, or deleted and created again, after a member had
// subscribed to them. The group existed before the first record of these partitions, so it must
// read them from the beginning. The reset policy is only for groups that start later. Call this
// before any other change is added to `writer`, while the targets are still the old ones. Topics
// that only Kafka's consumers read are left out: Kafka's clients apply their reset policy.
void StartNewPartitionsAtZero(GroupRecordWriter& writer, const std::string& group,
                              const TopicView& topics);

// Computes a new target assignment and moves the members towards it. Also increases the group
// epoch. Call this when the members, a subscription or the number of partitions have changed.
// `reason` is for operators.
void Rebalance(GroupRecordWriter& writer, const std::string& group, const TopicView& topics,
               const std::string& reason);

// Returns true if a new computation of the targets would give another result. This happens if
// topics changed before this coordinator was loaded, or if the append of a rebalance failed.
bool TargetsAreOutdated(const GroupImage& image, const std::string& group, const TopicView& topics);

// Moves every member as far towards its target as is possible now. Asks members to revoke
// partitions that are not in their target, and assigns partitions that nobody owns. A member whose
// partitions change gets the new group epoch; all others stay unchanged.
void Reconcile(GroupRecordWriter& writer, const std::string& group);

// Applies a member's report that it owns `owned`. The member has sent it after it had received its
// assignment of `epoch`. Partitions that it had been asked to revoke by then, and that it does not
// own any more, become free. Returns false if no partition becomes free.
bool ApplyRevocations(GroupRecordWriter& writer, const std::string& group,
                      const std::string& member, GroupEpoch epoch, const PartitionSet& owned);

// Frees partitions whose assignment never reached a Kafka consumer: they were assigned and revoked
// after `epoch`, the last epoch that the consumer has received. The consumer would never confirm
// their revocation. Returns false if no partition becomes free.
bool ReleaseUndelivered(GroupRecordWriter& writer, const std::string& group,
                        const std::string& member, GroupEpoch epoch);

// Adds tombstones for all records of a member. Call Rebalance() afterwards.
void RemoveMember(GroupRecordWriter& writer, const std::string& group, const std::string& member);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_REBALANCE_H_
