// Runs a test of the log or of the tier with a deliberate bug, which is linked instead of the
// correct code. The test must fail.
#include <glog/logging.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <iostream>

namespace {

// A failed CHECK in the test detects the bug, too. For clang, only this form of the attribute is a
// part of the function's type, as glog requires.
void EndAfterFailedCheck() __attribute__((noreturn));
void EndAfterFailedCheck() { _exit(0); }

}  // namespace

int main(int argc, char** argv) {
  // The failures are expected, so they must not be in the report of all tests.
  GTEST_FLAG_SET(output, "");
  testing::InitGoogleTest(&argc, argv);
  FLAGS_minloglevel = google::GLOG_FATAL;
  google::InstallFailureFunction(&EndAfterFailedCheck);
  const bool is_detected = RUN_ALL_TESTS() != 0;
  if (!is_detected) std::cout << "The test did not detect the bug" << std::endl;
  return is_detected ? 0 : 1;
}
