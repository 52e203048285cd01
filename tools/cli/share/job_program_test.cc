#include "tools/cli/share/job_program.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(JobProgramTest, PassesTheInputAndTheFacts) {
  const JobProgram program("exit $(($(cat) + CONCLAVE_JOB_DELIVERY_COUNT))", "g");
  EXPECT_EQ(program.CheckSyntax(), absl::OkStatus());
  EXPECT_EQ(program.Run({.delivery_count = 2}, "40").value(), 42);
  EXPECT_EQ(JobProgram("kill -9 $$", "g").Run({}, "").value(), 137);
}

TEST(JobProgramTest, StartsDespiteAHugeKeyAndUnreadInput) {
  client::Job job;
  job.record.set_key(std::string(1 << 20, 'k'));
  EXPECT_EQ(JobProgram("test -z \"$CONCLAVE_JOB_KEY\"", "g").Run(job, job.record.key()).value(), 0);
}

TEST(JobProgramTest, ACommandThatCannotStartIsAnError) {
  EXPECT_FALSE(JobProgram("echo 'open", "g").CheckSyntax().ok());
  EXPECT_FALSE(JobProgram("/no/such/program", "g").Run({}, "").ok());
}

}  // namespace
}  // namespace conclave::tools
