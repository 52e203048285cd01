#include "broker/coordinator/coordinator_runtime.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"

namespace conclave::coordinator {
namespace {

struct TextTypes {
  struct Image {
    void Apply(const Record& record) { text += record.key; }
    std::string text;
  };
  struct Reply {
    RequestId request;
    absl::Status status;
    std::string response;
  };
  struct Read {
    RequestId request;
  };
  using Action = std::variant<Append, ConfirmLeadership, LogLine, Reply>;
  using Deferred = std::variant<Reply>;
};

// The smallest possible coordinator: it keeps one text.
class TextCoordinator : public CoordinatorRuntime<TextTypes> {
 public:
  TextCoordinator()
      : CoordinatorRuntime({{"__texts", "text"}, BrokerId(1), Duration::Seconds(10), 2}) {}

  void Add(uint64_t request, const std::string& text) {
    if (!AcceptRequest(RequestId(request), Now())) return;
    mutable_speculative().Apply({text, ""});
    Commit({{text, ""}}, {Reply{RequestId(request), {}, speculative().text}}, Now());
  }
  void Get(uint64_t request) {
    if (AcceptRequest(RequestId(request), Now())) StartRead({RequestId(request)});
  }
  // Returns the responses and the names of the errors since the last call.
  std::string Replies() {
    std::string all;
    for (auto actions = TakeActions(); !actions.empty(); actions = TakeActions()) {
      for (const Action& action : actions) {
        const auto* reply = std::get_if<Reply>(&action);
        if (reply == nullptr) continue;
        all +=
            reply->status.ok() ? reply->response : v1::ErrorCode_Name(ErrorCodeOf(reply->status));
        all += ";";
      }
    }
    return all;
  }

 private:
  void OnActivated(Now) override {}
  void Execute(Deferred deferred, Now) override { Answer(std::get<Reply>(deferred)); }
  void Fail(Deferred deferred, const absl::Status& why, Now) override {
    Refuse(std::get<Reply>(deferred).request, why);
  }
  void OnUndone(AppendTicket, std::vector<Deferred> undone, const absl::Status& why,
                Now now) override {
    for (const Deferred& deferred : undone) Fail(deferred, why, now);
  }
  void OnRead(const Read& read) override { Answer({read.request, {}, committed().text}); }
  void OnTick(Now) override {}
  void OnResigned(const absl::Status&) override {}
};

class CoordinatorRuntimeTest : public testing::Test {
 protected:
  CoordinatorRuntimeTest() { texts_.Load({"a"}, Offset(0), Now()); }
  TextCoordinator texts_;
};

TEST(CoordinatorRuntimeLoadTest, ServesOnlyWhenTheRecordsOfEarlierLeadersAreCommitted) {
  TextCoordinator texts;
  texts.Load({"a"}, Offset(5), Now());
  texts.Get(1);
  EXPECT_EQ(texts.Replies(), "COORDINATOR_LOAD_IN_PROGRESS;");
  texts.HighWatermark(Offset(5), Now());
  EXPECT_TRUE(texts.IsServing());
}

TEST_F(CoordinatorRuntimeTest, RepliesAfterTheCommitAndReadsOnlyCommittedState) {
  texts_.Add(1, "b");
  texts_.Appended(AppendTicket(1), Offset(1));
  texts_.Get(2);
  EXPECT_EQ(texts_.Replies(), "");
  texts_.LeadershipConfirmed(ReadRound(1));
  EXPECT_EQ(texts_.Replies(), "a;");
  texts_.HighWatermark(Offset(1), Now());
  EXPECT_EQ(texts_.Replies(), "ab;");
}

TEST_F(CoordinatorRuntimeTest, BuildsOneResponseAtATime) {
  texts_.Get(1);
  texts_.Tick({texts_.NextDeadline(), {}});
  texts_.Get(2);
  texts_.Get(3);
  texts_.LeadershipConfirmed(ReadRound(1));
  EXPECT_EQ(texts_.Replies(), "REQUEST_TIMED_OUT;");
  texts_.LeadershipConfirmed(ReadRound(2));
  for (const size_t count : {1u, 1u, 0u}) EXPECT_EQ(texts_.TakeActions().size(), count);
}

TEST_F(CoordinatorRuntimeTest, UndoesAFailedAppend) {
  texts_.Add(1, "b");
  texts_.AppendFailed(AppendTicket(1), MakeError(v1::NOT_ENOUGH_REPLICAS, ""), Now());
  EXPECT_EQ(texts_.Replies(), "NOT_ENOUGH_REPLICAS;");
  EXPECT_EQ(texts_.speculative().text, "a");
}

TEST_F(CoordinatorRuntimeTest, LimitsTheNumberAndTheTimeOfWaitingCalls) {
  for (const uint64_t request : {1u, 2u, 3u}) texts_.Get(request);
  EXPECT_EQ(texts_.Replies(), "OVERLOADED;");
  texts_.Tick({texts_.NextDeadline(), {}});
  EXPECT_EQ(texts_.Replies(), "REQUEST_TIMED_OUT;REQUEST_TIMED_OUT;");
}

TEST_F(CoordinatorRuntimeTest, OnlyAnAppendedChangeHasAnUnknownOutcomeAfterTheLeadership) {
  texts_.Add(1, "b");
  texts_.Appended(AppendTicket(1), Offset(1));
  texts_.Add(2, "c");
  texts_.Resign({});
  texts_.Get(3);
  EXPECT_EQ(texts_.Replies(), "LEADER_CHANGED_AFTER_APPEND;NOT_COORDINATOR;NOT_COORDINATOR;");
}

}  // namespace

}  // namespace conclave::coordinator
