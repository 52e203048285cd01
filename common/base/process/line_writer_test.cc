#include "common/base/process/line_writer.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "common/base/process/file_descriptor.h"

namespace conclave {
namespace {

TEST(LineWriterTest, DropsLinesWhileNobodyReadsAndMarksTheGap) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  const FileDescriptor output(ends[0]), input(ends[1]);
  const std::string more_than_a_pipe(2 << 20, 'x');
  LineWriter writer(input.get(), more_than_a_pipe.size() + 5,
                    [](uint64_t count) { return std::to_string(count) + " lost\n"; });
  writer.Add(more_than_a_pipe);
  for (const char* line : {"kept\n", "one\n", "two\n"}) writer.Add(line);
  EXPECT_EQ(writer.dropped(), 2u);
  EXPECT_FALSE(writer.Flush(std::chrono::milliseconds(1)));
  std::string text;
  while (!text.ends_with("lost\n")) {
    char piece[4096];
    const ssize_t size = read(output.get(), piece, sizeof piece);
    ASSERT_GT(size, 0);
    text.append(piece, static_cast<size_t>(size));
  }
  EXPECT_EQ(text.substr(more_than_a_pipe.size()), "kept\n2 lost\n");
  EXPECT_TRUE(writer.Flush(std::chrono::seconds(60)));
}

}  // namespace
}  // namespace conclave
