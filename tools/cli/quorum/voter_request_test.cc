#include "tools/cli/quorum/voter_request.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::tools {
namespace {

class VoterRequestTest : public testing::Test {
 protected:
  VoterRequestTest() { Fill(*quorum_.add_voters(), 1, 'a'); }

  static void Fill(v1::QuorumMember& member, int32_t node, char directory) {
    member.set_node_id(node);
    member.set_directory_id(std::string(16, directory));
  }
  static std::string IdOf(char directory) {
    return DirectoryId::FromBytes(std::string(16, directory))->ToString();
  }
  // Returns the directories of the request, such as "+b-a", or the error code.
  std::string Make(const VoterArguments& arguments) {
    const auto request = MakeVoterRequest(quorum_, arguments);
    if (!request.ok()) return v1::ErrorCode_Name(ErrorCodeOf(request.status()));
    return absl::StrCat("+", request->add().directory_id().substr(0, 1), "-",
                        request->remove().directory_id().substr(0, 1));
  }

  v1::DescribeQuorumResponse quorum_;
};

TEST_F(VoterRequestTest, AReplacementNeedsExactlyOneObserverThatAnswers) {
  EXPECT_EQ(Make({1, 1}), "NOT_READY");
  Fill(*quorum_.add_observers(), 1, 'b');
  Fill(*quorum_.add_observers(), 1, 'c');
  EXPECT_EQ(Make({1, 1}), "INVALID_REQUEST");
  EXPECT_EQ(Make({1, 1, IdOf('c')}), "+c-a");
  EXPECT_EQ(Make({1, 1, "?"}), "INVALID_REQUEST");
  quorum_.mutable_observers(1)->set_state(v1::QUORUM_MEMBER_STATE_UNREACHABLE);
  EXPECT_EQ(Make({1, 1}), "NOT_READY") << "the observer may be the replaced directory";
  quorum_.mutable_voters(0)->set_state(v1::QUORUM_MEMBER_STATE_UNREACHABLE);
  EXPECT_EQ(Make({1, 1}), "+b-a");
}

TEST_F(VoterRequestTest, AnInterruptedChangeCanBeRepeated) {
  Fill(*quorum_.add_observers(), 2, 'b');
  EXPECT_EQ(Make({2, 2}), "+b-");
  EXPECT_EQ(Make({1, 2}), "+a-b");
  EXPECT_EQ(Make({.add = 1}), "+a-");
  EXPECT_EQ(Make({.remove = 3}), "INVALID_REQUEST");
}

}  // namespace
}  // namespace conclave::tools
