#include "broker/server/link/link_login_files.h"

#include "common/base/fs/sim_file_system.h"
#include "common/base/types/time.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

TEST(LinkLoginFilesTest, OneGoodCopyIsEnough) {
  SimScheduler scheduler;
  SimClock clock{scheduler};
  SimExecutor executor{scheduler, clock};
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("/a").ok() && fs.CreateDirectory("/b").ok());
  const LinkLoginFiles files(
      {{fs, "/missing", executor}, {fs, "/a", executor}, {fs, "/b", executor}}, WriteFileAtomically,
      executor);
  LinkLoginFiles::Logins logins;
  logins[7].set_password("secret");
  Future<absl::Status> stored = files.Store(logins);
  scheduler.RunFor(Duration::Seconds(1));
  ASSERT_TRUE(stored.is_ready() && stored.Take().ok());
  std::string damaged = *ReadWholeFile(fs, "/b/link-logins", 1000);
  damaged.back() = 'x';
  ASSERT_TRUE(WriteFileAtomically(fs, "/b/link-logins", damaged).ok());
  EXPECT_EQ(files.Load().at(7).password(), "secret");
}

}  // namespace
}  // namespace conclave::broker
