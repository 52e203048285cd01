#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "common/base/buffer/buffer.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/network/rpc/link_methods.h"
#include "conclave/v1/link.pb.h"
#include "glog/logging.h"
#include "gmock/gmock.h"
#include "tests/simulation/link/applications.h"
#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/record_checks.h"
#include "tests/simulation/link/site.h"
#include "tests/simulation/link/site_history.h"
#include "tests/simulation/link/stopping_worker.h"
#include "tests/simulation/link/two_sites.h"

namespace conclave::link_sim {
namespace {

// Tests a link with a single kind of trouble. The parameter is the seed.
class LinkScenario : public testing::TestWithParam<int> {
 protected:
  LinkScenario() { FLAGS_minloglevel = IsTraced() ? google::GLOG_INFO : google::GLOG_FATAL; }
  ~LinkScenario() override { EXPECT_EQ(sites_.violation(), ""); }

  static bool IsTraced() { return getenv("TRACE") != nullptr; }
  static ControlPlane::Options SiteOptions() {
    ControlPlane::Options options;
    options.max_shards = 2;
    options.retention_check_interval = options.compaction.check_interval = Duration::Seconds(1);
    return options;
  }

  void RunFor(int seconds) { source_.cluster().RunFor(Duration::Seconds(seconds)); }
  void CreateTopic(std::map<std::string, std::string> configs = {}) {
    configs["segment.bytes"] = "1024";
    source_.Check(source_.cluster().CreateTopic(place_.topic, 1, 3, configs));
  }
  Applications& StartClients(Site& site) {
    Applications& clients =
        applications_.emplace_back(site, absl::StrCat("machine-", applications_.size()));
    clients.StartProducers(2);
    clients.StartGroup("group");
    return clients;
  }
  void WriteFor(int seconds) {
    Applications& clients = StartClients(source_);
    RunFor(seconds);
    clients.Stop();
  }
  void BeginCopy(const std::map<std::string, std::string>& configs = {}) {
    CreateTopic(configs);
    link_.Create();
    link_.AwaitCaughtUp();
    WriteFor(3);
    CheckSameRecords(link_);
  }
  void DeleteBelow(Offset start) {
    source_.cluster().DeleteRecords(
        place_.topic, 0, start,
        [](const absl::Status& status, const auto&) { EXPECT_TRUE(status.ok()) << status; });
    RunFor(1);
  }
  Offset EndOf(Site& site) { return site.history().LogOf(place_).end; }
  void ExpectReportedAndNotPromoted() {
    RunFor(5);
    const v1::LinkStatus status = link_.Status();
    EXPECT_GT(status.findings_size(), 0) << status.DebugString();
    const auto promoted = copy_.Ask(link_methods::kPromoteLink, ForLink<v1::PromoteLinkRequest>());
    EXPECT_TRUE(!promoted.ok() || promoted->obstacles_size() > 0);
  }
  void FilterAnswers(const control_sim::SimSourceNetwork::Filter& filter) {
    for (int node = ControlPlane::kControllers; node < copy_.plane().nodes(); ++node)
      copy_.plane().SourceNetworkOf(node).SetFilter(filter);
  }

  Place place_{"t", 0};
  TwoSites sites_{static_cast<uint64_t>(GetParam()), SiteOptions(), SiteOptions(),
                  IsTraced() ? &std::cerr : nullptr};
  LinkOperator& link_ = sites_.to_west();
  Site& source_ = link_.source();
  Site& copy_ = link_.copy();
  std::deque<Applications> applications_;
  StoppingWorker worker_at_source_{source_};
  StoppingWorker worker_at_copy_{copy_};
};

TEST_P(LinkScenario, TheSourceCannotTakeItsTopicOverFromTheCopy) {
  BeginCopy();
  auto request = ForLink<v1::CreateLinkRequest>();
  *request.mutable_source() = sites_.to_east().Address();
  request.set_takes_over(true);
  EXPECT_THAT(source_.Ask(link_methods::kCreateLink, request).status().ToString(),
              testing::HasSubstr("only a read-only copy"));
}

TEST_P(LinkScenario, BeginsAtTheLogStartOfTheSourceAndFollowsIt) {
  CreateTopic();
  WriteFor(8);
  DeleteBelow(Offset(30));
  link_.Create();
  CheckSameRecords(link_);
  RunFor(5);
  EXPECT_EQ(copy_.history().DeletedBelow(place_), Offset(30));
  DeleteBelow(EndOf(source_));
  RunFor(15);
  EXPECT_EQ(copy_.history().DeletedBelow(place_), EndOf(source_));
  EXPECT_EQ(copy_.coverage()["COPY_STATE_OVERTAKEN"], 0u);
}

TEST_P(LinkScenario, RefusesProducersUntilThePromotion) {
  BeginCopy();
  Applications& clients = StartClients(copy_);
  RunFor(3);
  clients.Kill();
  EXPECT_EQ(EndOf(copy_), EndOf(source_));
  const MonotonicTime begin = copy_.now();
  link_.Promote(/*force=*/false);
  EXPECT_LT(copy_.now() - begin, Duration::Seconds(5));
  StartClients(copy_).AwaitProgress();
}

TEST_P(LinkScenario, AShareGroupNeitherSkipsNorRepeatsJobs) {
  using testing::ElementsAre;
  BeginCopy();
  // The source also has markers and aborted records, which the copy lacks.
  std::multiset<int64_t> waiting;
  for (const auto& [offset, record] : source_.history().LogOf(place_).committed.records()) {
    if (record.counts && offset >= Offset(4)) waiting.insert(offset.value());
  }
  client::ShareOptions options{.group = "jobs", .topics = {place_.topic}};
  EXPECT_THAT(worker_at_source_.Work(options, 3, /*unfinished=*/1), ElementsAre(0, 2, 3));
  EXPECT_THAT(
      copy_.Repeat(link_methods::kPromoteLink, ForLink<v1::PromoteLinkRequest>()).obstacles(),
      testing::Contains(testing::HasSubstr("may repeat finished records of t-0 (up to 2)")));
  EXPECT_THAT(worker_at_source_.Work(options, 1), ElementsAre(1));
  link_.Promote(/*force=*/false);
  // Without copied progress, this worker would start at the end, as Kafka's clients do.
  options.starts_at_earliest = false;
  EXPECT_EQ(worker_at_copy_.Work(options, waiting.size()), waiting);
}

TEST_P(LinkScenario, ReportsWritesToTheSourceAfterThePromotion) {
  BeginCopy();
  link_.Promote(/*force=*/false);
  const Offset end = EndOf(copy_);
  WriteFor(2);
  copy_.Await("late writes go unnoticed", [&] {
    return link_.Status().sync().late_writes().empty() ? "the status has none" : "";
  });
  EXPECT_EQ(EndOf(copy_), end);
}

TEST_P(LinkScenario, SkipsDeletedRecordsThatAllGroupsHaveRead) {
  place_.topic = "app-repartition";
  BeginCopy();
  link_.SetPaused(true);
  WriteFor(5);
  const Offset read = source_.history().LogOf(place_).groups.at("group").offset;
  DeleteBelow(read);
  link_.SetPaused(false);
  RunFor(15);
  EXPECT_EQ(copy_.history().CopyOf(place_).skipped_end(), read.value());
  EXPECT_EQ(EndOf(copy_), EndOf(source_));
}

TEST_P(LinkScenario, StopsIfRetentionOvertakesIt) {
  BeginCopy({{"retention.bytes", "6000"}});
  Applications& behind = applications_.emplace_back(source_, "behind");
  behind.StartGroup("behind");
  RunFor(1);
  behind.Stop();
  link_.SetPaused(true);
  WriteFor(20);
  const Offset end = EndOf(copy_);
  ASSERT_GT(source_.history().DeletedBelow(place_), end);
  link_.SetPaused(false);
  link_.AwaitState(place_, v1::COPY_STATE_OVERTAKEN, "the link skips records in silence");
  ExpectReportedAndNotPromoted();
  EXPECT_EQ(EndOf(copy_), end);
  link_.Repair();
  CheckSameRecords(link_);
}

TEST_P(LinkScenario, KeepsATopicThatTheSourceDeletesAndCreatesAgain) {
  BeginCopy();
  const Offset end = EndOf(copy_);
  link_.invariants().SetCause(place_, v1::COPY_STATE_DIVERGED, true);
  ASSERT_EQ(source_.cluster().PurgeTopic(place_.topic), "");
  RunFor(GetParam() % 2 == 0 ? 20 : 0);
  CreateTopic();
  WriteFor(70);
  ASSERT_GT(EndOf(source_), end);
  ExpectReportedAndNotPromoted();
  EXPECT_EQ(EndOf(copy_), end);
  CheckStoredRecords(copy_);
  ASSERT_EQ(copy_.cluster().DeleteTopic(place_.topic), "");
  CheckSameRecords(link_);
}

TEST_P(LinkScenario, CopiesATableAgainIfItHasMissedTombstones) {
  BeginCopy({{"cleanup.policy", "compact"},
             {"delete.retention.ms", "20000"},
             {"min.cleanable.dirty.ratio", "0.01"}});
  // A link that keeps up has no cause to stop.
  WriteFor(70);
  link_.invariants().SetCause(place_, v1::COPY_STATE_MISSED_TOMBSTONES, true);
  link_.SetPaused(true);
  WriteFor(70);
  link_.SetPaused(false);
  link_.AwaitState(place_, v1::COPY_STATE_MISSED_TOMBSTONES, "deleted keys may survive in silence");
  ExpectReportedAndNotPromoted();
  link_.Repair();
  CheckSameRecords(link_);
}

TEST_P(LinkScenario, NoticesThatTheSourceHasShortenedTheLifeOfTombstonesDuringAPause) {
  BeginCopy({{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0.01"}});
  link_.invariants().SetCause(place_, v1::COPY_STATE_MISSED_TOMBSTONES, true);
  link_.SetPaused(true);
  RunFor(2);
  ASSERT_EQ(source_.cluster().Alter(place_.topic, {{"delete.retention.ms", "20000"}}), "");
  WriteFor(70);
  link_.SetPaused(false);
  link_.AwaitState(place_, v1::COPY_STATE_MISSED_TOMBSTONES, "the link trusts its old settings");
}

TEST_P(LinkScenario, ObeysItsPauseAndItsRateLimit) {
  constexpr size_t kRate = 20'000;
  constexpr size_t kValueBytes = 5'000;
  BeginCopy();
  link_.SetPaused(true);
  link_.SetRate(kRate);
  RunFor(2);
  const Offset end = EndOf(copy_);
  Applications& clients = StartClients(source_);
  clients.PadValues(kValueBytes);
  RunFor(15);
  clients.Stop();
  EXPECT_EQ(EndOf(copy_), end);
  // Only answers with records count. The link waits after each, so the last one is not paid yet.
  size_t received = 0;
  size_t last = 0;
  FilterAnswers([&](Buffer frame) {
    if (frame.size() >= kValueBytes) received += last = frame.size();
    return frame;
  });
  link_.SetPaused(false);
  RunFor(20);
  FilterAnswers(nullptr);
  EXPECT_GT(received, 12 * kRate);
  EXPECT_LT(received - last, 21 * kRate);
  link_.SetRate(0);
  CheckSameRecords(link_);
}

TEST_P(LinkScenario, ContinuesWithANewLoginAfterAPowerLoss) {
  BeginCopy();
  auto request = ForLink<v1::ReconnectLinkRequest>();
  *request.mutable_source() = link_.Address();
  request.mutable_source()->mutable_login()->set_uses_tls(true);
  copy_.Repeat(link_methods::kReconnectLink, request);
  for (int node = 0; node < copy_.plane().nodes(); ++node) copy_.plane().Crash(node);
  for (int node = 0; node < copy_.plane().nodes(); ++node) copy_.plane().Start(node);
  WriteFor(3);
  CheckSameRecords(link_);
}

// Changes a few bytes after the correlation id, often to an extreme number, or cuts the frame.
Buffer Mutate(const Buffer& frame, Random& random) {
  std::string bytes = frame.ToString();
  if (bytes.size() <= 4) return frame;
  const size_t at =
      4 + random.Below(std::min<size_t>(bytes.size() - 4, random.Chance(0.6) ? 120 : 100'000));
  if (random.Chance(0.05)) return frame.Sub(0, at);
  if (random.Chance(0.5)) {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.Below(8)));
  } else {
    const size_t count = std::min(size_t{1} << random.Below(4), bytes.size() - at);
    bytes.replace(at, count, count, random.Chance(0.7) ? '\xff' : '\0');
    if (random.Chance(0.5)) bytes[at] = static_cast<char>(bytes[at] ^ 0x80);
  }
  return Buffer(std::move(bytes));
}

TEST_P(LinkScenario, SurvivesASourceWhoseAnswersAreMutated) {
  BeginCopy();
  link_.invariants().ExpectLies();
  StartClients(source_);
  worker_at_source_.Work({.group = "jobs", .topics = {place_.topic}}, 1);
  FilterAnswers([this](Buffer frame) {
    return copy_.random().Chance(0.15) ? Mutate(frame, copy_.random()) : frame;
  });
  v1::CheckLinkRequest check;
  *check.mutable_source() = link_.Address();
  auto verify = ForLink<v1::VerifyLinkRequest>();
  verify.set_topic(place_.topic);
  auto promote = ForLink<v1::PromoteLinkRequest>();
  promote.set_validate_only(true);
  for (int round = 0; round < 30; ++round) {
    const uint64_t limit = sites_.scheduler().events() + 1'000'000;
    copy_.Ask(link_methods::kCheckLink, check).IgnoreError();
    copy_.Ask(link_methods::kVerifyLink, verify).IgnoreError();
    copy_.Ask(link_methods::kPromoteLink, promote).IgnoreError();
    link_.Repair();
    RunFor(2);
    ASSERT_LT(sites_.scheduler().events(), limit) << "a broker retries without a pause";
  }
  FilterAnswers(nullptr);
  copy_.AwaitWhole();
  link_.Promote(/*force=*/true);
  StartClients(copy_).AwaitProgress();
}

INSTANTIATE_TEST_SUITE_P(Seeds, LinkScenario, testing::Range(1, 3));

}  // namespace
}  // namespace conclave::link_sim
