#include "broker/server/bucket/bucket_reporter.h"

#include <cstddef>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "common/data/metadata/bucket_state.h"
#include "common/network/rpc/controller_methods.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kReportTimeout = Duration::Seconds(30);
constexpr size_t kMaxCommitsPerRequest = 1000;

absl::Status ResultOfCommit(const absl::StatusOr<v1::CommitTiersResponse>& response, int index) {
  if (!response.ok()) return response.status();
  if (index >= response->results_size()) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR,
                     "the controller's answer lacks the result of a commit");
  }
  return StatusFromError(response->results(index));
}

}  // namespace

Future<absl::Status> BucketReporter::Commit(uint64_t bucket_id, const PartitionId& id,
                                            const TierCommit& commit) {
  executor_.CheckCurrent();
  Waiting& waiting = waiting_.emplace_back();
  waiting.bucket_id = bucket_id;
  *waiting.proposal.mutable_tier() = ToTierRecord(id, commit.pointer);
  waiting.proposal.set_leader_epoch(commit.authority.leader_epoch.value());
  waiting.proposal.set_broker_epoch(commit.authority.broker_epoch.value());
  waiting.proposal.set_replaced_generation(commit.replaced_generation);
  if (!std::exchange(is_sending_, true)) executor_.Post([this] { SendCommits(); });
  return waiting.result.future();
}

void BucketReporter::SendCommits() {
  is_sending_ = !waiting_.empty();
  if (!is_sending_) return;
  v1::CommitTiersRequest request;
  request.set_bucket_id(waiting_.front().bucket_id);
  std::vector<Future<absl::Status>::Promise> results;
  while (!waiting_.empty() && waiting_.front().bucket_id == request.bucket_id() &&
         results.size() < kMaxCommitsPerRequest) {
    *request.add_proposals() = std::move(waiting_.front().proposal);
    results.push_back(waiting_.front().result);
    waiting_.pop_front();
  }
  controllers_.Call<v1::CommitTiersRequest, v1::CommitTiersResponse>(
      controller_methods::kCommitTiers, std::move(request), Repeatable::kYes,
      executor_.clock().Now() + kReportTimeout,
      [this, results](const absl::StatusOr<v1::CommitTiersResponse>& response) {
        for (int index = 0; const auto& result : results)
          result.Set(ResultOfCommit(response, index++));
        SendCommits();
      });
}

Future<absl::Status> BucketReporter::Report(v1::ReportBucketRequest request) {
  const Future<absl::Status>::Promise result;
  controllers_.Call<v1::ReportBucketRequest, v1::ReportBucketResponse>(
      controller_methods::kReportBucket, std::move(request), Repeatable::kYes,
      executor_.clock().Now() + kReportTimeout,
      [result](const absl::StatusOr<v1::ReportBucketResponse>& response) {
        result.Set(response.status());
      });
  return result.future();
}

}  // namespace conclave::broker
