#include <gtest/gtest.h>

#include "broker/group/classic/consumer_harness.h"
#include "common/base/random/random.h"

namespace conclave::group {
namespace {

// Runs consumers that restart with random protocols. Responses get lost, appends fail, and the
// coordinator changes and loses uncommitted records.
class RandomMigrationRun {
 public:
  explicit RandomMigrationRun(uint64_t seed) : random_(seed), clients_(4) {
    clients_[0].instance = "zero";
    harness_.SetTopic("t", kPartitions);
    harness_.hold_commits = true;
    for (Client& client : clients_) Restart(client);
  }

  void RunWithFaults(int steps) {
    for (int i = 0; i < steps; ++i) {
      Client& client = clients_[random_.Below(clients_.size())];
      if (random_.Chance(0.05)) Disturb(client);
      Step(client);
      if (random_.Chance(0.1)) RepeatOldCommit();
      if (random_.Chance(0.6)) harness_.Commit();
      if (random_.Chance(0.2)) harness_.Wait(Duration::Milliseconds(random_.Between(1, 1'000)));
    }
  }

  void ExpectProgress() {
    harness_.fail_appends = absl::OkStatus();
    // The classic protocol does not notice a partition whose static owner restarts in a handover.
    const bool is_classic = harness_.classic->MemberCount("g") > 0;
    for (Client& client : clients_) {
      if (is_classic && client.kind != Kind::kPolling) Forget(client);
    }
    for (int i = 0; i < 400; ++i) {
      for (Client& client : clients_) Step(client);
      harness_.Commit();
      harness_.Wait(Duration::Milliseconds(300));
    }
    std::multiset<int32_t> owned;
    for (const Client& client : clients_) owned.insert(client.owned.begin(), client.owned.end());
    EXPECT_EQ(owned, (std::multiset<int32_t>{0, 1, 2, 3, 4, 5}));
    const v1::GroupDescription group = harness_.Describe();
    EXPECT_EQ(group.state(), "stable");
    EXPECT_EQ(group.members_size(), 4);
    EXPECT_EQ(group.type() == "consumer",
              std::ranges::count(clients_, Kind::kPolling, &Client::kind) > 0);
    for (const RequestId request : old_commits_)
      EXPECT_NE(harness_.CommitResult(request), v1::NONE) << "a former owner has committed";
  }

  int64_t ConversionsToClassic() const {
    return std::ranges::count_if(harness_.notes, [](const std::string& line) {
      return line.find("only classic members are left") != std::string::npos;
    });
  }

 private:
  static constexpr int32_t kPartitions = 6;
  enum class Kind { kEager, kCooperative, kPolling };
  enum class Phase { kJoin, kSync, kStable };
  struct Client {
    std::string instance;
    Kind kind = Kind::kEager;
    std::string id = {};
    int32_t epoch = 0;
    Phase phase = Phase::kJoin;
    Indexes owned = {};
    std::map<std::string, std::string> plan = {};
    std::optional<RequestId> call = {};
    MonotonicTime sent_at = {};
    // The coordinator cannot have removed the member before this time.
    MonotonicTime safe_until = {};
  };
  struct Owner {
    std::string id;
    int32_t epoch = 0;
  };

  void Restart(Client& client) {
    client = {client.instance, static_cast<Kind>(random_.Below(3))};
    if (client.kind == Kind::kPolling) client.id = std::to_string(random_.Next());
  }
  static void Forget(Client& client) {
    client.call.reset();
    client.phase = Phase::kJoin;
  }

  void Disturb(Client& client) {
    switch (random_.Below(8)) {
      case 0:
      case 1:
        if (random_.Chance(0.8)) harness_.Leave({{client.id, ""}});
        return Restart(client);
      case 2:
        return Forget(client);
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
    client.sent_at = harness_.now.mono;
    if (client.kind == Kind::kPolling) {
      client.call =
          harness_.Call(*harness_.adapter, &ConsumerHeartbeatAdapter::Heartbeat,
                        FullHeartbeat(client.id, client.instance, client.epoch, client.owned));
    } else if (client.phase == Phase::kJoin) {
      if (client.kind == Kind::kEager) client.owned.clear();
      v1::JoinGroupRequest join =
          ClassicHarness::JoinRequest(client.id, client.instance, SubscriptionOwning(client.owned));
      join.set_require_member_id(true);
      client.call = harness_.Join(join);
    } else if (client.phase == Phase::kSync) {
      client.call = harness_.Sync(client.id, client.epoch, client.plan);
    } else if (const auto code = harness_.Heartbeat(client.id, client.epoch, client.instance);
               code == v1::NONE) {
      client.safe_until = client.sent_at + Duration::Seconds(10);
    } else {
      HandleError(client, code);
    }
  }

  void Receive(Client& client) {
    const Reply* reply = harness_.ReplyTo(*client.call);
    if (reply == nullptr) return;
    Forget(client);
    if (!reply->status.ok()) return HandleError(client, ErrorCodeOf(reply->status));
    if (const auto* joined = std::get_if<v1::JoinGroupResponse>(&reply->response)) {
      client.id = joined->member_id();
      client.epoch = joined->generation();
      client.plan = PlanFor(*joined);
      if (!joined->has_error()) client.phase = Phase::kSync;
    } else if (const auto* synced = std::get_if<v1::SyncGroupResponse>(&reply->response)) {
      const Indexes assigned = IndexesOfAssignment(synced->assignment());
      const bool revokes = !std::ranges::includes(assigned, client.owned);
      if (Adopt(client, assigned) && !revokes) client.phase = Phase::kStable;
    } else {
      const auto& response = std::get<v1::ConsumerHeartbeatResponse>(reply->response);
      if (Adopt(client, IndexesOfAssignment(response.assignment())))
        client.epoch = response.member_epoch();
      for (const int32_t index : client.owned) owners_[index].epoch = client.epoch;
    }
  }

  // Assigns the partitions round-robin, but leaves out those that another member still owns.
  static std::map<std::string, std::string> PlanFor(const v1::JoinGroupResponse& joined) {
    std::map<std::string, std::string> plan;
    for (int i = 0; i < joined.members_size(); ++i) {
      Indexes share;
      for (int32_t index = i; index < kPartitions; index += joined.members_size())
        share.insert(index);
      for (int other = 0; other < joined.members_size(); ++other) {
        kafka::ConsumerProtocolSubscription sent;
        EXPECT_TRUE(kafka::ReadEmbedded(joined.members(other).metadata(), sent).ok());
        if (other == i) continue;
        for (const int32_t index : IndexesIn(sent.owned_partitions)) share.erase(index);
      }
      plan[joined.members(i).member_id()] = AssignmentWith(share);
    }
    return plan;
  }

  // Returns false if the assignment is too old to be used.
  bool Adopt(Client& client, const Indexes& assigned) {
    if (harness_.now.mono >= client.sent_at + Duration::Seconds(10)) return false;
    client.safe_until = client.sent_at + Duration::Seconds(10);
    client.owned = assigned;
    for (const int32_t index : assigned) {
      for (const Client& other : clients_) {
        EXPECT_FALSE(&other != &client && other.owned.contains(index) &&
                     harness_.now.mono < other.safe_until)
            << "partition " << index << " has two owners";
      }
      Owner& owner = owners_[index];
      if (!owner.id.empty() && owner.id != client.id) former_owners_[index] = owner;
      owner = {client.id, client.epoch};
    }
    return true;
  }

  void RepeatOldCommit() {
    const auto index = static_cast<int32_t>(random_.Below(kPartitions));
    if (!former_owners_.contains(index)) return;
    const Owner& former = former_owners_.at(index);
    old_commits_.push_back(
        harness_.Commit("g", former.id, former.epoch, harness_.P("t", index), 1));
  }

  static void HandleError(Client& client, v1::ErrorCode code) {
    EXPECT_NE(code, v1::INCONSISTENT_GROUP_PROTOCOL);
    // Each instance has only one process, whose id must never be fenced.
    EXPECT_NE(code, v1::FENCED_INSTANCE_ID);
    if (code == v1::UNKNOWN_MEMBER_ID && client.kind != Kind::kPolling) client.id.clear();
    if (code == v1::UNKNOWN_MEMBER_ID || code == v1::FENCED_MEMBER_EPOCH ||
        code == v1::ILLEGAL_GENERATION) {
      client.owned.clear();
      client.epoch = 0;
      client.phase = Phase::kJoin;
    }
    if (code == v1::REBALANCE_IN_PROGRESS) client.phase = Phase::kJoin;
  }

  Random random_;
  ClassicHarness harness_;
  std::vector<Client> clients_;
  std::map<int32_t, Owner> owners_;
  std::map<int32_t, Owner> former_owners_;
  std::vector<RequestId> old_commits_;
};

TEST(MigrationRandomTest, APartitionHasOneOwnerAndTheGroupRecovers) {
  int64_t conversions = 0;
  for (uint64_t seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomMigrationRun run(seed);
    run.RunWithFaults(2'000);
    run.ExpectProgress();
    conversions += run.ConversionsToClassic();
  }
  EXPECT_GE(conversions, 50);
}

}  // namespace
}  // namespace conclave::group
