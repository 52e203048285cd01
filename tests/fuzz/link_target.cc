#include <glog/logging.h>

#include "broker/link/connection/scram_client.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/gap_limits.h"
#include "broker/link/mirror/record_comparison.h"
#include "broker/link/source/source_fetch.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_offsets.h"
#include "broker/link/source/source_settings.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/sim_file_system.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "tests/fuzz/hostile_source.h"
#include "tests/fuzz/records.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

// Appends an answer to a log. The log must accept whatever the link accepts, also after a restart.
absl::Status CopyRecords(Mutator& mutator, const link::FetchedRecords& fetched) {
  ASSIGN_OR_RETURN(const auto range, link::CommittedBatches(fetched, Offset(0)));
  RETURN_IF_ERROR(link::CheckGapSize({}, Offset(0), range.end));
  ASSIGN_OR_RETURN(const auto batches,
                   link::BatchesToAppend(range, Offset(0), fetched.bounds.start, {}));
  SimFileSystem fs;
  auto log = log::PartitionLog::Open(fs, kLogDirectory, SmallLogOptions()).value();
  for (const auto& [bytes, header] : batches)
    CHECK_EQ(log->AppendAsLeader(bytes, header, LeaderEpoch(0), kNow).value().base_offset,
             header.base_offset);
  log.reset();
  log = log::PartitionLog::Open(fs, kLogDirectory, SmallLogOptions()).value();
  CHECK_EQ(log->log_end(), range.end);
  absl::Status status = link::RecordComparison(Offset(0), {}).Add(range, range, range.end);
  status.Update(UseLog(mutator, *log));
  return status;
}

Future<absl::Status> ReadAdministration(link::SourceClient& source, link::SourceLeader leader) {
  const auto all = [](const std::string&) { return true; };
  absl::Status status = (co_await link::ReadBounds(source, {leader})).at(0).status();
  status.Update((co_await link::ReadGroups(source, {all, all})).status());
  status.Update(
      (co_await link::ReadSettings(source, "", link::SettingsOwner::kTopic, {"name"})).status());
  status.Update((co_await link::ReadAcls(source)).status());
  for (const int64_t producer : co_await link::FindOpenProducers(source, leader)) {
    const std::string text = co_await link::DescribeProducer(source, producer);
    CHECK(IsValidUtf8(text));
  }
  status.Update(co_await source.RefreshFromAll());
  co_return status;
}

Future<absl::Status> ReadSource(Mutator& mutator, link::SourceClient& source) {
  CO_RETURN_IF_ERROR(co_await source.Refresh());
  CO_ASSIGN_OR_RETURN(const auto leader, source.metadata()->GetLeader("name", "", 0));
  CO_ASSIGN_OR_RETURN(const auto fetched,
                      co_await link::FetchOnce(source, {leader, Offset(0), 1 << 20}));
  CO_RETURN_IF_ERROR(CopyRecords(mutator, fetched));
  co_return co_await ReadAdministration(source, leader);
}

// A connection chooses a random nonce, so this function uses the client of SCRAM directly.
bool AnswerChallenge(Mutator& mutator) {
  std::string challenge = "r=nonce-more,s=c2FsdA==,i=4096";
  mutator.Edit(challenge);
  return link::ScramClient(v1::SCRAM_MECHANISM_SHA_256, "alice", "nonce")
      .Prove(challenge, "secret")
      .ok();
}

}  // namespace

bool FuzzLink(Mutator& mutator) {
  if (mutator.Rarely()) return AnswerChallenge(mutator);
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  HostileSource network(mutator);
  v1::LinkRecord record;
  record.add_bootstrap("name:0");
  v1::LinkLogin login;
  login.set_password("secret");
  if (mutator.Maybe()) login.set_sasl_mechanism("PLAIN");
  link::SourceClient source(record, login, network, executor);
  Future<absl::Status> result = ReadSource(mutator, source);
  while (!result.is_ready()) CHECK(scheduler.RunOne()) << "the link would wait for ever";
  const absl::Status status = result.Take();
  // The error is sent to the controller, and Protobuf refuses other strings.
  CHECK(IsValidUtf8(std::string(status.message()))) << status;
  return status.ok();
}

}  // namespace conclave::fuzz
