#include <gtest/gtest.h>

#include "broker/group/classic/classic_harness.h"
#include "common/base/random/random.h"

namespace conclave::group {
namespace {

// Runs clients of a classic group in a random order. Responses get lost, clients restart, appends
// fail, and the coordinator changes and loses uncommitted records.
class RandomClassicRun {
 public:
  explicit RandomClassicRun(uint64_t seed) : random_(seed), clients_(5) {
    clients_[0].instance = "zero";
    clients_[1].instance = "one";
    harness_.hold_commits = true;
  }

  void RunWithFaults(int steps) {
    for (int i = 0; i < steps; ++i) {
      Client& client = clients_[random_.Below(clients_.size())];
      if (random_.Chance(0.06)) Disturb(client);
      Step(client);
      if (random_.Chance(0.5)) harness_.Commit();
      if (random_.Chance(0.3)) harness_.Wait(Duration::Milliseconds(random_.Between(1, 1'500)));
      CheckReplies();
    }
  }

  void ExpectProgress() {
    harness_.fail_appends = absl::OkStatus();
    for (int i = 0; i < 400; ++i) {
      for (Client& client : clients_) Step(client);
      harness_.Commit();
      harness_.Wait(Duration::Milliseconds(300));
      CheckReplies();
    }
    const v1::GroupDescription group = harness_.Describe();
    EXPECT_EQ(group.state(), "stable");
    EXPECT_EQ(group.members_size(), 5);
    for (const Client& client : clients_) {
      EXPECT_EQ(client.phase, Phase::kStable);
      EXPECT_EQ(client.generation, group.epoch());
    }
    EXPECT_EQ(harness_.coordinator->committed(), harness_.coordinator->speculative());
  }

 private:
  enum class Phase { kJoin, kSync, kStable };
  struct Client {
    std::string instance;
    std::string id = {};
    int32_t generation = -1;
    Phase phase = Phase::kJoin;
    std::vector<std::string> members = {};
    std::optional<RequestId> call = {};
  };

  void Disturb(Client& client) {
    switch (random_.Below(7)) {
      case 0:
        client = {client.instance};
        return;
      case 1:
        client.call.reset();
        client.phase = Phase::kJoin;
        return;
      case 2:
        harness_.Leave({{client.id, client.instance}});
        return;
      case 3:
        return harness_.FailOver(static_cast<size_t>(random_.Between(
            static_cast<int64_t>(harness_.committed_batches()), std::ssize(harness_.log()))));
      case 4:
        harness_.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
        return;
      default:
        harness_.fail_appends = absl::OkStatus();
    }
  }

  void Step(Client& client) {
    if (client.call) return Receive(client);
    if (client.generation > 0 && random_.Chance(0.5)) {
      const RequestId commit =
          harness_.Commit("g", client.id, client.generation, harness_.P("t", 0), 1);
      if (client.generation < newest_generation_) stale_commits_.insert(commit);
    }
    if (client.phase == Phase::kJoin) {
      v1::JoinGroupRequest join = ClassicHarness::JoinRequest(client.id, client.instance);
      join.set_require_member_id(true);
      join.set_can_skip_assignment(random_.Chance(0.5));
      client.call = harness_.Join(join);
    } else if (client.phase == Phase::kSync) {
      const std::string plan = std::to_string(random_.Next());
      std::map<std::string, std::string> assignments;
      for (const std::string& member : client.members) assignments[member] = plan;
      client.call = harness_.Sync(client.id, client.generation, assignments);
      synced_generations_[*client.call] = client.generation;
    } else {
      HandleError(client, harness_.Heartbeat(client.id, client.generation, client.instance));
    }
  }

  void Receive(Client& client) {
    const Reply* reply = harness_.ReplyTo(*client.call);
    if (reply == nullptr) return;
    client.call.reset();
    if (!reply->status.ok()) {
      client.phase = Phase::kJoin;
      return HandleError(client, ErrorCodeOf(reply->status));
    }
    const auto* joined = std::get_if<v1::JoinGroupResponse>(&reply->response);
    client.phase = joined == nullptr     ? Phase::kStable
                   : joined->has_error() ? Phase::kJoin
                                         : Phase::kSync;
    if (joined == nullptr) return;
    client.id = joined->member_id();
    client.generation = joined->generation();
    client.members.clear();
    for (const auto& member : joined->members()) client.members.push_back(member.member_id());
  }

  static void HandleError(Client& client, v1::ErrorCode code) {
    // Each instance has only one process, whose id must never be fenced.
    EXPECT_NE(code, v1::FENCED_INSTANCE_ID);
    if (code == v1::UNKNOWN_MEMBER_ID) client = {client.instance};
    if (code == v1::REBALANCE_IN_PROGRESS || code == v1::ILLEGAL_GENERATION)
      client.phase = Phase::kJoin;
  }

  // Checks all replies, including those that no client waits for any more, and forgets the latter.
  void CheckReplies() {
    for (const auto& [request, reply] : harness_.replies) {
      if (!reply.status.ok()) continue;
      EXPECT_FALSE(stale_commits_.contains(request))
          << "a commit of an old generation was accepted";
      if (const auto* joined = std::get_if<v1::JoinGroupResponse>(&reply.response)) {
        newest_generation_ = std::max(newest_generation_, joined->generation());
      } else if (const auto* synced = std::get_if<v1::SyncGroupResponse>(&reply.response)) {
        const auto [plan, is_new] =
            plans_.emplace(synced_generations_.at(request), synced->assignment());
        EXPECT_EQ(plan->second, synced->assignment())
            << "generation " << plan->first << " has two assignments";
      }
    }
    std::erase_if(harness_.replies, [&](const auto& entry) {
      return std::ranges::none_of(clients_,
                                  [&](const Client& client) { return client.call == entry.first; });
    });
  }

  Random random_;
  ClassicHarness harness_;
  std::vector<Client> clients_;
  int32_t newest_generation_ = 0;
  std::set<RequestId> stale_commits_;
  std::map<RequestId, int32_t> synced_generations_;
  std::map<int32_t, std::string> plans_;
};

TEST(ClassicRandomTest, EachGenerationHasOneAssignmentAndTheGroupRecovers) {
  for (uint64_t seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomClassicRun run(seed);
    run.RunWithFaults(1'500);
    run.ExpectProgress();
  }
}

}  // namespace

}  // namespace conclave::group
