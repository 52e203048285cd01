// Lets the thread sanitizer see how copies of an absl::Status release their shared memory.
//
// Abseil 20220623 does that in its shared library, which is not instrumented. The sanitizer would
// report a race whenever two threads have had copies. A suppression cannot match these reports,
// because the library's function ends with a tail call, and so is missing from the stack.
#include "absl/status/status.h"

#if __has_feature(thread_sanitizer) && ABSL_LTS_RELEASE_VERSION == 20220623
void absl::Status::UnrefNonInlined(uintptr_t rep) {
  status_internal::StatusRep* shared = RepToPointer(rep);
  if (shared->ref.fetch_sub(1, std::memory_order_acq_rel) == 1) delete shared;
}
#endif
