#ifndef CONCLAVE_BROKER_GROUP_GROUP_RUNTIME_H_
#define CONCLAVE_BROKER_GROUP_GROUP_RUNTIME_H_

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/actions.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/image.h"
#include "broker/group/runtime_types.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"

namespace conclave::group {

class MemberSessionManager;

// The services that GroupCoordinator offers to the classes that implement the rules of groups:
// the log, the waiting calls and the timer. Not thread-safe.
class GroupRuntime {
 public:
  virtual ~GroupRuntime() = default;

  virtual const CoordinatorConfig& config() const = 0;
  virtual const TopicView& topics() const = 0;
  virtual const GroupImage& committed() const = 0;
  // The state after all records, including those that are not committed yet.
  virtual const GroupImage& speculative() const = 0;
  virtual std::string DrawMemberId() = 0;
  // The sessions of the members of groups of type `consumer`.
  virtual MemberSessionManager& sessions() = 0;

  // Registers a call. Returns false if the coordinator has refused the call and has answered it. A
  // registered call gets an error at its timeout, or when the coordinator resigns.
  virtual bool AcceptRequest(RequestId request, Now now) = 0;
  virtual bool IsWaiting(RequestId request) const = 0;
  // Stops the timeout of a call that waits for other members. Write() starts it again.
  virtual void Hold(RequestId request) = 0;
  // Answers a registered call now, unless it has been answered.
  virtual void Answer(Reply reply) = 0;
  void Refuse(RequestId request, const absl::Status& why) { Answer({request, why, {}}); }

  // Returns a writer that collects new records and applies them to the uncommitted state. Pass it
  // to Write() or Finish().
  virtual GroupRecordWriter NewWriter(Now now) = 0;
  // Appends the records of `writer`, and returns the id of the append; nullopt if there are no
  // records. Sends the replies when all records so far are committed. If an append fails, the calls
  // get its error.
  virtual std::optional<AppendTicket> Write(GroupRecordWriter& writer, std::vector<Reply> replies,
                                            Now now) = 0;
  // Appends the records of `writer`, and runs the actions in `then` after the commit. Unlike
  // Write(), it does not restart the timeouts of calls.
  virtual std::optional<AppendTicket> Finish(GroupRecordWriter& writer, std::vector<Deferred> then,
                                             Now now) = 0;
  // Removes members of a group of type `consumer` or `share`. `reasons` has the reason for each
  // member id. An empty reason means that the member has left by itself.
  virtual void RemoveMembers(const std::string& group,
                             const std::map<std::string, std::string>& reasons, Now now) = 0;

  // Sets the coordinator's timer to fire at `at` or earlier. When it fires, all remaining deadlines
  // must be scheduled again.
  virtual void ScheduleTick(MonotonicTime at) = 0;
  virtual void AddAction(Action action) = 0;
  void Log(std::string line) { AddAction(LogLine{std::move(line)}); }
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_RUNTIME_H_
