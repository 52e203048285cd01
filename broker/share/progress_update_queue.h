#ifndef CONCLAVE_BROKER_SHARE_PROGRESS_UPDATE_QUEUE_H_
#define CONCLAVE_BROKER_SHARE_PROGRESS_UPDATE_QUEUE_H_

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

// Keeps at most one progress update in flight, and collects later changes for the next one. It
// holds back the result of an acknowledgement until its update is stored. Not thread-safe.
class ProgressUpdateQueue {
 public:
  // An acknowledgement waits at most this long for its result.
  static constexpr Duration kTimeout = Duration::Seconds(5);

  // Notes a change that must be stored. Returns the number of the update that will contain the
  // change.
  UpdateNumber RequestUpdate();
  // Returns the number of the update to send now; nullopt if none is needed or one is under way.
  std::optional<UpdateNumber> Start(MonotonicTime now);
  // Notes that the coordinator has stored update `number`. Ignores a repeated or late answer.
  void Stored(UpdateNumber number);
  bool IsStored(UpdateNumber number) const { return number <= stored_; }
  // Returns true if an update has been under way for kTimeout or longer.
  bool IsStalled(MonotonicTime now) const;

  void ConfirmAfterNextUpdate(RequestId request, MonotonicTime now);
  void Answer(RequestId request, AcknowledgementResult::Outcome outcome);
  // Gives all waiting requests the result kClosed.
  void Close();
  void Tick(MonotonicTime now);
  MonotonicTime NextDeadline() const;
  std::vector<AcknowledgementResult> TakeResults() { return std::exchange(results_, {}); }

 private:
  struct Waiting {
    RequestId request;
    UpdateNumber update;
    MonotonicTime deadline;
  };

  void AnswerOldest(AcknowledgementResult::Outcome outcome);

  UpdateNumber requested_;
  UpdateNumber started_;
  UpdateNumber stored_;
  MonotonicTime start_time_;
  std::deque<Waiting> waiting_;
  std::vector<AcknowledgementResult> results_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_PROGRESS_UPDATE_QUEUE_H_
