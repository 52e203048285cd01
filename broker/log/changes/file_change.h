#ifndef CONCLAVE_BROKER_LOG_CHANGES_FILE_CHANGE_H_
#define CONCLAVE_BROKER_LOG_CHANGES_FILE_CHANGE_H_

#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"

namespace conclave::log {

// One change of the files of a log, such as a truncation or the creation of a segment. It has three
// steps, so that the thread of the log does not wait for the disk: a Begin...() method creates it
// on that thread, Run() executes it on any thread, and Finish() applies the result on the thread of
// the log. A log has at most one change at a time. Syncs and reads may run beside it.
class FileChange {
 public:
  enum class Kind {
    // Removes the newest records, or all records. The log cannot be read or appended to meanwhile.
    kTruncation,
    // The log needs this change in order to take more records. Appends wait for it.
    kForAppends,
    // Stores a greater log start offset.
    kLogStart,
    // Appends do not need this change, but they must pause while it runs.
    kHoldsAppends,
    kOther,
  };
  using Work = absl::AnyInvocable<absl::Status()>;
  using Apply = absl::AnyInvocable<absl::Status(const absl::Status&)>;

  // `what` names the change in errors. It completes the sentence "The broker cannot ...", and must
  // be a literal. `work` must own everything that it uses, except for the file system.
  FileChange(Kind kind, const char* what, Work work, Apply apply = nullptr)
      : kind_(kind), what_(what), work_(std::move(work)), apply_(std::move(apply)) {}

  Kind kind() const { return kind_; }
  const char* what() const { return what_; }

  // Does the disk work of the change, and blocks. The log may be destroyed meanwhile, but its
  // directory must stay in place.
  void Run() { result_ = work_(); }
  // Applies the result of Run() to the log, and returns the final status. Do not call this if the
  // log has been destroyed.
  absl::Status Finish() { return apply_ ? apply_(result_) : result_; }
  // Calls Run() and Finish() on this thread.
  absl::Status RunNow() {
    Run();
    return Finish();
  }

  // Adds a callback that Finish() calls last. It receives the previous status and returns the final
  // one.
  void Then(Apply next) {
    apply_ = [first = std::move(apply_),
              next = std::move(next)](const absl::Status& result) mutable {
      return next(first ? first(result) : result);
    };
  }

 private:
  Kind kind_;
  const char* what_;
  Work work_;
  Apply apply_;
  absl::Status result_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_FILE_CHANGE_H_
