#include "common/network/tcp/frame_assembler.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace conclave {
namespace {

TEST(FrameAssemblerTest, FindsTheSameFramesHoweverTheBytesAreSplit) {
  using namespace std::string_literals;
  const std::string wire = "\0\0\0\3abc\0\0\0\0\0\0\1\1"s + std::string(257, 'x') + "\0\0"s;
  for (size_t step = 1; step <= wire.size(); ++step) {
    FrameAssembler assembler;
    std::vector<std::string> frames;
    for (size_t at = 0; at < wire.size(); at += step) {
      const std::string piece = wire.substr(at, step);
      const size_t direct = std::min(piece.size(), assembler.Missing().size());
      std::copy_n(piece.begin(), direct, assembler.Missing().begin());
      assembler.Filled(direct);
      assembler.Add(piece.substr(direct));
      for (;;) {
        if (assembler.NextLength()) assembler.Begin();
        const auto frame = assembler.Take();
        if (!frame) break;
        frames.push_back(frame->ToString());
      }
    }
    EXPECT_EQ(frames, (std::vector<std::string>{"abc", "", std::string(257, 'x')})) << step;
    EXPECT_EQ(assembler.unassigned().size(), 2u);
  }
}

}  // namespace

}  // namespace conclave
