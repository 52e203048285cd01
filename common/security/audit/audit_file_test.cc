#include "common/security/audit/audit_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::security {
namespace {

namespace fs = std::filesystem;

TEST(AuditFileTest, RotatesAndReportsWhatItCannotWrite) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  const std::string directory = testing::TempDir() + "/audit";
  const std::string path = directory + "/audit.jsonl";
  AuditFile file(path, executor, /*full_bytes=*/10);
  ASSERT_TRUE(file.Open().ok());
  const auto append = [&](const char* line) {
    file.Append(line, /*sync=*/true);
    scheduler.RunFor(Duration::Seconds(1));
  };
  for (const char* line : {"12345", "12345", "1"}) append(line);
  EXPECT_EQ(fs::file_size(path + ".1"), 12u);
  EXPECT_EQ(fs::file_size(path), 2u);
  EXPECT_EQ(fs::status(path).permissions(), fs::perms::owner_read | fs::perms::owner_write);

  fs::remove_all(directory);
  append("lost");
  EXPECT_FALSE(file.problem().ok());
  EXPECT_EQ(file.lost_lines(), 1u);
  fs::create_directory(directory);
  file.Flush();
  EXPECT_TRUE(file.problem().ok());
}

}  // namespace

}  // namespace conclave::security
