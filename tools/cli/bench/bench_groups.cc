#include "tools/cli/bench/bench_groups.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/bench/bench_run.h"
#include "tools/cli/session/data_options.h"
#include "tools/cli/session/data_session.h"
#include "tools/measure/histogram.h"

namespace conclave::tools {
namespace {

struct GroupsArguments {
  std::string topic;
  std::string group;
  size_t members = 3;
  uint64_t commits = 200;
};

// The partitions that each member owns, according to the members' events. Thread-safe.
class Ownership {
 public:
  explicit Ownership(size_t partitions) : partitions_(partitions) {}

  void Add(size_t member, const std::vector<client::TopicPartition>& partitions) {
    const MutexLock lock(mutex_);
    owned_[member].insert(partitions.begin(), partitions.end());
    changed_.NotifyAll();
  }
  void Remove(size_t member, const std::vector<client::TopicPartition>& partitions) {
    const MutexLock lock(mutex_);
    for (const client::TopicPartition& partition : partitions) owned_[member].erase(partition);
    changed_.NotifyAll();
  }

  // Waits until the members 0 to `members` - 1 own all partitions, and their numbers of partitions
  // differ by at most one. Returns false after the timeout.
  bool WaitUntilShared(size_t members, Duration timeout) {
    const MutexLock lock(mutex_);
    const auto deadline =
        std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout.nanoseconds());
    while (!IsShared(members)) {
      if (!changed_.WaitUntil(mutex_, deadline)) return IsShared(members);
    }
    return true;
  }

 private:
  bool IsShared(size_t members) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    size_t sum = 0;
    size_t least = partitions_;
    size_t most = 0;
    for (size_t i = 0; i < members; ++i) {
      const size_t owned = owned_[i].size();
      sum += owned;
      least = std::min(least, owned);
      most = std::max(most, owned);
    }
    return sum == partitions_ && most - least <= 1;
  }

  const size_t partitions_;
  Mutex mutex_;
  CondVar changed_;
  std::map<size_t, std::set<client::TopicPartition>> owned_ ABSL_GUARDED_BY(mutex_);
};

class GroupsRun {
 public:
  GroupsRun(const DataSession& session, const GroupsArguments& arguments, size_t partitions)
      : arguments_(arguments),
        access_(session.access()),
        timeout_(session.timeout()),
        ownership_(partitions) {}

  // All members join one after the other, and commit offsets. Then they leave, the newest first.
  absl::Status Run() {
    for (size_t i = 0; i < arguments_.members; ++i) {
      const absl::Status joined = MeasureRebalance(i + 1, joins_, [&] { return Join(i); });
      if (!joined.ok()) return joined;
    }
    RETURN_IF_ERROR(CommitAll());
    for (size_t i = arguments_.members; i-- > 1;) {
      const absl::Status left = MeasureRebalance(i, leaves_, [&] { return Leave(i); });
      if (!left.ok()) return left;
    }
    return Leave(0);
  }

  const Histogram& joins() const { return joins_; }
  const Histogram& leaves() const { return leaves_; }
  const Histogram& commits() const { return commits_; }
  double commits_per_second() const { return commits_per_second_; }

 private:
  struct Member {
    Member(const ClusterAccess& access, Duration timeout) : session(access, timeout) {}
    DataSession session;
    client::GroupConsumer* consumer = nullptr;
  };

  // Calls `change` and measures the time until `members` members share all partitions.
  template <class Change>
  absl::Status MeasureRebalance(size_t members, Histogram& times, Change change) {
    const MonotonicTime begun = clock_.Now();
    RETURN_IF_ERROR(change());
    if (!ownership_.WaitUntilShared(members, timeout_)) {
      return MakeError(v1::REQUEST_TIMED_OUT, "the partitions of topic ", arguments_.topic,
                       " are not shared by the ", members, " members of group ", arguments_.group,
                       " after ", timeout_.seconds(), " s; 'conclave group describe ",
                       arguments_.group,
                       "' shows who owns them, and whether the group has other members");
    }
    times.Add(static_cast<uint64_t>((clock_.Now() - begun).nanoseconds()));
    return absl::OkStatus();
  }

  absl::Status Join(size_t i) {
    members_.push_back(std::make_unique<Member>(access_, timeout_));
    Member& member = *members_.back();
    client::GroupConsumerOptions options;
    options.group = arguments_.group;
    options.client_id = "conclave bench groups";
    options.auto_commit = false;
    options.consumer.reset = client::ResetPolicy::kEarliest;
    options.on_event = [this, i](const client::GroupEvent& event) {
      if (event.kind == client::GroupEvent::Kind::kAssigned) {
        ownership_.Add(i, event.partitions);
      } else if (event.kind != client::GroupEvent::Kind::kTrouble) {
        ownership_.Remove(i, event.partitions);
      }
    };
    member.consumer = &member.session.MakeGroupConsumer(std::move(options));
    member.session.Run([&] { member.consumer->Subscribe({arguments_.topic}); });
    return absl::OkStatus();
  }

  absl::Status Leave(size_t i) {
    Member& member = *members_[i];
    const auto closed = member.session.Await<absl::Status>(
        [&](auto done) { member.consumer->Close(std::move(done)); });
    members_.pop_back();
    return closed;
  }

  // All members work in parallel. For each of its commits, a member polls one record, commits its
  // offset, and waits for the acknowledgement.
  absl::Status CommitAll() {
    std::vector<Histogram> times(members_.size());
    std::vector<absl::Status> ends(members_.size());
    std::vector<std::thread> threads;
    const MonotonicTime begun = clock_.Now();
    for (size_t i = 0; i < members_.size(); ++i) {
      threads.emplace_back([&, i] { ends[i] = Commit(*members_[i], times[i]); });
    }
    for (std::thread& thread : threads) thread.join();
    const Duration took = clock_.Now() - begun;
    for (size_t i = 0; i < members_.size(); ++i) {
      if (!ends[i].ok()) return ends[i];
      commits_.Merge(times[i]);
    }
    commits_per_second_ = static_cast<double>(commits_.count()) / took.seconds();
    return absl::OkStatus();
  }

  absl::Status Commit(Member& member, Histogram& times) {
    for (uint64_t n = 0; n < arguments_.commits; ++n) {
      const auto polled = member.session.Await<client::Consumer::PollResult>(
          [&](auto done) { member.consumer->Poll(1, clock_.Now() + timeout_, std::move(done)); });
      if (!polled.ok()) return polled.status();
      if (polled->empty()) {
        return MakeError(v1::INVALID_REQUEST, "topic ", arguments_.topic,
                         " has too few records for ", arguments_.commits,
                         " commits per member; add records with 'conclave bench produce'");
      }
      const MonotonicTime asked = clock_.Now();
      const auto committed = member.session.Await<absl::Status>(
          [&](auto done) { member.consumer->Commit(std::move(done)); });
      if (!committed.ok()) return committed;
      times.Add(static_cast<uint64_t>((clock_.Now() - asked).nanoseconds()));
    }
    return absl::OkStatus();
  }

  const GroupsArguments& arguments_;
  const ClusterAccess access_;
  const Duration timeout_;
  SystemClock clock_;
  Ownership ownership_;
  std::vector<std::unique_ptr<Member>> members_;
  Histogram joins_;
  Histogram leaves_;
  Histogram commits_;
  double commits_per_second_ = 0;
};

int BenchGroups(const Globals& globals, const GroupsArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    session.MakeConsumer(client::ResetPolicy::kNone);
    const auto partitions = session.Partitions(arguments.topic);
    if (!partitions.ok()) return Report(partitions.status());
    if (arguments.members > partitions->size()) {
      return Report(MakeError(
          v1::INVALID_REQUEST, arguments.members, " members are too many: topic ", arguments.topic,
          " has ", partitions->size(),
          " partitions, and each member must get one. Use fewer --members or another topic"));
    }
    GroupsRun run(session, arguments, partitions->size());
    const absl::Status status = run.Run();
    if (!status.ok()) return Report(status);
    if (globals.json()) {
      PrintJson(
          {{"bench", "groups"},
           {"members", arguments.members},
           {"partitions", partitions->size()},
           {"join_us", LatencyJson(run.joins())},
           {"leave_us", run.leaves().count() == 0 ? Json(nullptr) : LatencyJson(run.leaves())},
           {"commits", run.commits().count()},
           {"commits_per_second", run.commits_per_second()},
           {"commit_us", LatencyJson(run.commits())}});
      return kDone;
    }
    std::vector<std::vector<std::string>> rows;
    const auto add = [&](const char* what, const Histogram& times) {
      // With a single member there is no rebalance after it has left.
      if (times.count() == 0) return rows.push_back({what, "0", "-", "-", "-"});
      rows.push_back({what, std::to_string(times.count()), MillisecondsText(times.Percentile(50)),
                      MillisecondsText(times.Percentile(99)), MillisecondsText(times.max())});
    };
    add("join, rebalance done", run.joins());
    add("leave, rebalance done", run.leaves());
    add("commit", run.commits());
    PrintTable({"WHAT", "COUNT", "P50 MS", "P99 MS", "MAX MS"}, rows);
    std::cout << "\n"
              << Decimals(run.commits_per_second(), 0) << " commits per second" << std::endl;
    return kDone;
  });
}

}  // namespace

void AddBenchGroupsCommand(Command* bench, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<GroupsArguments>();
  Command* command =
      bench->AddCommand("groups",
                        "Measure consumer groups: members join one after the other, commit "
                        "offsets, and leave. Reports how long each rebalance takes, and the number "
                        "of commits per second. Each member reads one record per commit, so the "
                        "topic needs --members times --commits records that the group has not "
                        "read, spread evenly over its partitions");
  command->AddOption("--topic", arguments->topic, "Name of the topic")
      ->Required()
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command->AddOption("--group", arguments->group, "Name of a group without other members")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command->AddOption("--members", arguments->members, "Number of members")
      ->Check(Range(size_t{1}, size_t{200}))
      ->ShowDefault();
  command->AddOption("--commits", arguments->commits, "Number of commits per member")
      ->Check(Range(uint64_t{1}, uint64_t{1'000'000}))
      ->ShowDefault();
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return BenchGroups(globals, *arguments); };
  });
}

}  // namespace conclave::tools
