// Replaces one function of Abseil in builds with the thread sanitizer, to prevent false reports.
//
// Copies of an absl::Status share memory with a reference count. Abseil 20220623 decrements that
// count in its shared library, where the sanitizer cannot see it. The sanitizer may then report a
// race if two threads have had copies. third_party/tsan.supp cannot suppress this report, because
// Abseil's function ends with a tail call and so does not appear in the stack trace.
#include "absl/status/status.h"

#if __has_feature(thread_sanitizer) && ABSL_LTS_RELEASE_VERSION == 20220623
void absl::Status::UnrefNonInlined(uintptr_t rep) {
  status_internal::StatusRep* shared = RepToPointer(rep);
  if (shared->ref.fetch_sub(1, std::memory_order_acq_rel) == 1) delete shared;
}
#endif
