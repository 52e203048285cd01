#include "tools/cli/share/job_program.h"

#include <gtest/gtest.h>

#include <csignal>

namespace conclave::tools {
namespace {

TEST(JobProgramTest, PassesTheInputAndTheFacts) {
  const JobProgram program("exit $(($(cat) + CONCLAVE_JOB_DELIVERY_COUNT))", "g");
  EXPECT_EQ(program.CheckSyntax(), absl::OkStatus());
  EXPECT_EQ(program.Run({.delivery_count = 2}, "40").value().code, 42);
  EXPECT_EQ(JobProgram("kill -9 $$", "g").Run({}, "").value().code, 137);
}

TEST(JobProgramTest, StartsDespiteAHugeKeyAndUnreadInput) {
  client::Job job;
  job.record.set_key(std::string(1 << 20, 'k'));
  EXPECT_EQ(
      JobProgram("test -z \"$CONCLAVE_JOB_KEY\"", "g").Run(job, job.record.key()).value().code, 0);
}

TEST(JobProgramTest, ACommandThatCannotStartIsAnError) {
  EXPECT_FALSE(JobProgram("echo 'open", "g").CheckSyntax().ok());
  EXPECT_FALSE(JobProgram("/no/such/program", "g").Run({}, "").ok());
}

TEST(JobProgramTest, HasItsOwnSignalsAndReportsItsLastError) {
  const auto result = JobProgram("echo one >&2; echo two >&2; kill 0", "g").Run({}, "").value();
  EXPECT_EQ(result.code, 143);
  EXPECT_EQ(result.last_error, "two");
  EXPECT_EQ(JobProgram("sleep 1000", "g").Run({}, "", [] { return SIGKILL; }).value().code, 137);
}

}  // namespace
}  // namespace conclave::tools
