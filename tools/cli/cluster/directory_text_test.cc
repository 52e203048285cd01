#include "tools/cli/cluster/directory_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(DirectoryTextTest, ShowsAFullDirectory) {
  v1::DirectoryDescription directory;
  directory.set_path("/a");
  directory.set_state(v1::DIRECTORY_STATE_FULL);
  directory.set_total_bytes(3 << 20);
  directory.set_logs(2);
  directory.set_log_bytes(1536);
  directory.set_shards(4);
  EXPECT_EQ(DirectoryRow(directory),
            (std::vector<std::string>{"/a", "-", "full", "3.0 MiB", "0 B", "2", "1.5 KiB", "4"}));
  EXPECT_EQ(DirectoryRow(directory).size(), DirectoryHeadings().size());
  EXPECT_EQ(DirectoryRow(directory, "emptying").at(2), "full,emptying");
}

TEST(DirectoryTextTest, AnOfflineDirectoryDoesNotLookEmpty) {
  v1::DirectoryDescription directory;
  directory.set_path("/a");
  directory.set_state(v1::DIRECTORY_STATE_OFFLINE);
  directory.set_problem("not mounted");
  EXPECT_EQ(DirectoryJson(directory).text(),
            R"({"path":"/a","id":null,"state":"offline","problem":"not mounted",)"
            R"("total_bytes":null,"free_bytes":null,"logs":null,"log_bytes":null,"shards":0})");
}

}  // namespace

}  // namespace conclave::tools
