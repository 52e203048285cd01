#include "broker/server/group/share_survey.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/share/share_descriptions.h"
#include "broker/group/share/truncated_progress.h"
#include "broker/share/types.h"
#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/peer_methods.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::broker {
namespace {

constexpr Duration kShareQueryTimeout = Duration::Seconds(2);
// A broker refuses the whole request if it names too many partitions.
constexpr size_t kMaxPartitionsOfQuery = 5000;

class ShareSurvey : public std::enable_shared_from_this<ShareSurvey> {
 public:
  ShareSurvey(InterBrokerClient& peers, ProgressFinder find, std::vector<ShareStatus> statuses)
      : peers_(peers),
        find_(std::move(find)),
        statuses_(std::move(statuses)),
        bounds_(statuses_.size()),
        in_memory_(statuses_.size()),
        epoch_ends_(statuses_.size()),
        first_batches_(statuses_.size()) {}

  void Run(size_t max_ages, ShareSurveyDone done) {
    FutureGroup<bool> calls;
    const Indexes started = Started();
    for (const auto& [leader, indexes] : ByLeader(started)) {
      Ask(leader, fetch_methods::kListOffsets, OffsetQuery(indexes, v1::OFFSET_SPEC_LATEST),
          indexes, bounds_, calls);
      Ask(leader, peer_methods::kInspectSharePartitions, Inspection(indexes), indexes, in_memory_,
          calls);
      AskForTruncations(leader, indexes, calls);
    }
    calls.All().Then([self = shared_from_this(), started, max_ages, done](const auto&) {
      for (const size_t index : started) self->Count(index);
      self->AddAges(SelectForAges(self->statuses_, max_ages), done);
    });
  }

 private:
  // Positions in `statuses_`.
  using Indexes = std::vector<size_t>;

  Indexes Started() const {
    Indexes started;
    for (size_t i = 0; i < statuses_.size(); ++i) {
      if (statuses_[i].partition.has_start_offset()) started.push_back(i);
    }
    return started;
  }

  // Divides the statuses into queries, by the address of the leader. Those without a leader get an
  // error.
  std::multimap<std::string, Indexes> ByLeader(const Indexes& indexes) {
    std::multimap<std::string, Indexes> by_leader;
    std::map<std::string, Indexes*> last_queries;
    for (const size_t index : indexes) {
      const auto leader = peers_.LeaderOf(PartitionIdIn(statuses_[index].partition));
      if (leader.ok()) {
        Indexes*& query = last_queries[*leader];
        if (query == nullptr || query->size() == kMaxPartitionsOfQuery)
          query = &by_leader.emplace(*leader, Indexes())->second;
        query->push_back(index);
      } else {
        Fail(index, ErrorFromStatus(MakeError(v1::LEADER_NOT_AVAILABLE,
                                              std::string(leader.status().message()))));
      }
    }
    return by_leader;
  }

  void Fail(size_t index, const v1::Error& error) {
    *statuses_[index].partition.mutable_error() = error;
  }

  const share::Progress* ProgressOf(const ShareStatus& status) const {
    return find_(status.group, PartitionIdIn(status.partition));
  }

  v1::ListOffsetsRequest OffsetQuery(const Indexes& indexes, v1::OffsetSpec spec) const {
    v1::ListOffsetsRequest request;
    for (const size_t index : indexes) {
      const v1::SharePartitionDescription& partition = statuses_[index].partition;
      v1::ListOffsetsPartition& asked = *request.add_partitions();
      asked.set_topic_id(partition.topic_id());
      asked.set_partition(partition.partition());
      asked.set_spec(spec);
      asked.set_offset(partition.start_offset());
    }
    return request;
  }

  v1::InspectSharePartitionsRequest Inspection(const Indexes& indexes) const {
    v1::InspectSharePartitionsRequest request;
    for (const size_t index : indexes) {
      const ShareStatus& status = statuses_[index];
      auto& asked = *request.add_partitions();
      asked.set_topic(status.partition.topic());
      asked.set_topic_id(status.partition.topic_id());
      asked.set_partition(status.partition.partition());
      asked.set_group(status.group);
      request.set_max_locks(status.max_locks);
      if (const share::Progress* progress = ProgressOf(status))
        asked.set_claim(progress->claim.value());
    }
    return request;
  }

  // Stores the result or the error of each partition in `results`, at the positions `indexes`.
  template <class Request, class Response, class Result>
  void Ask(const std::string& leader, const Method<Request, Response>& method, Request request,
           const Indexes& indexes, std::vector<Result>& results, FutureGroup<bool>& calls) {
    const auto store = [self = shared_from_this(), name = method.name, indexes, &results,
                        ended = calls.Add()](const absl::StatusOr<Response>& response) {
      absl::Status status = response.status();
      if (status.ok() && response->partitions_size() != std::ssize(indexes))
        status = MalformedMessage(name);
      for (int next = 0; const size_t index : indexes) {
        if (status.ok()) {
          results[index] = response->partitions(next++);
        } else {
          *results[index].mutable_error() = ErrorFromStatus(status);
        }
      }
      ended(true);
    };
    peers_.Call(leader, method, std::move(request), store, kShareQueryTimeout);
  }

  // After an unclean election, other records may have the offsets that a stopped group has
  // finished.
  void AskForTruncations(const std::string& leader, const Indexes& indexes,
                         FutureGroup<bool>& calls) {
    v1::OffsetsForLeaderEpochRequest request;
    Indexes asked;
    for (const size_t index : indexes) {
      const share::Progress* progress = ProgressOf(statuses_[index]);
      if (progress == nullptr || progress->end.epoch < LeaderEpoch(0)) continue;
      v1::EpochQuery& query = *request.add_partitions();
      query.set_topic_id(statuses_[index].partition.topic_id());
      query.set_partition(statuses_[index].partition.partition());
      query.set_leader_epoch(progress->end.epoch.value());
      checked_ends_[asked.emplace_back(index)] = progress->end;
    }
    if (!asked.empty())
      Ask(leader, fetch_methods::kOffsetsForLeaderEpoch, std::move(request), asked, epoch_ends_,
          calls);
  }

  void Count(size_t index) {
    ShareStatus& status = statuses_[index];
    const v1::ListOffsetsResult& bounds = bounds_[index];
    if (status.partition.has_error()) return;
    if (bounds.error().code() != v1::NONE) return Fail(index, bounds.error());
    if (in_memory_[index].error().code() != v1::NONE) return Fail(index, in_memory_[index].error());
    const share::Progress* progress = ProgressOf(status);
    if (progress == nullptr) {
      return Fail(index, ErrorFromStatus(MakeError(v1::COORDINATOR_NOT_AVAILABLE,
                                                   "the progress was deleted meanwhile, or the "
                                                   "group has another coordinator; try again")));
    }
    if (in_memory_[index].has_start_offset()) {
      status.partition.MergeFrom(in_memory_[index]);
      status.partition.clear_error();
    } else {
      const Offset end(bounds.high_watermark());
      share::Progress valid = *progress;
      if (checked_ends_.contains(index) && checked_ends_[index] == valid.end) {
        const v1::EpochEnd& epoch = epoch_ends_[index];
        if (epoch.error().code() != v1::NONE) return Fail(index, epoch.error());
        group::CutProgressAt(Offset(epoch.end_offset()), valid.end.epoch, valid);
      }
      group::CountStoredRecords(valid, {Offset(bounds.log_start_offset()), end}, WallNow(),
                                status.partition);
      if (status.partition.archiving() > 0)
        status.partition.set_dead_letter_problem(
            "no worker has read the partition at its present leader. Start a worker");
    }
    status.partition.set_leader_epoch(bounds.leader_epoch());
  }

  // If a read fails, the numbers of the status are still right, so it only lacks the age.
  void AddAges(const Indexes& selected, const ShareSurveyDone& done) {
    FutureGroup<bool> calls;
    for (const auto& [leader, indexes] : ByLeader(selected)) {
      Ask(leader, fetch_methods::kListOffsets, OffsetQuery(indexes, v1::OFFSET_SPEC_BATCH), indexes,
          first_batches_, calls);
    }
    calls.All().Then([self = shared_from_this(), selected, done](const auto&) {
      for (const size_t index : selected) {
        const v1::ListOffsetsResult& batch = self->first_batches_[index];
        v1::SharePartitionDescription& partition = self->statuses_[index].partition;
        if (partition.has_error() || batch.error().code() != v1::NONE || batch.timestamp_ms() < 0)
          continue;
        partition.set_oldest_age_ms(
            std::max<int64_t>(self->WallNow().unix_millis() - batch.timestamp_ms(), 0));
      }
      done(std::move(self->statuses_));
    });
  }

  WallTime WallNow() const { return peers_.executor().clock().WallNow(); }

  InterBrokerClient& peers_;
  const ProgressFinder find_;
  std::vector<ShareStatus> statuses_;
  // The answers of the leaders, in the order of `statuses_`.
  std::vector<v1::ListOffsetsResult> bounds_;
  std::vector<v1::SharePartitionDescription> in_memory_;
  std::vector<v1::EpochEnd> epoch_ends_;
  std::vector<v1::ListOffsetsResult> first_batches_;
  // The stored ends for which `epoch_ends_` has an answer.
  std::map<size_t, share::LogPosition> checked_ends_;
};

}  // namespace

void SurveyShares(InterBrokerClient& peers, ProgressFinder find, std::vector<ShareStatus> statuses,
                  size_t max_ages, ShareSurveyDone done) {
  std::make_shared<ShareSurvey>(peers, std::move(find), std::move(statuses))
      ->Run(max_ages, std::move(done));
}

std::vector<size_t> SelectForAges(const std::vector<ShareStatus>& statuses, size_t limit) {
  std::vector<size_t> selected;
  for (size_t i = 0; i < statuses.size(); ++i) {
    if (statuses[i].Unfinished() > 0) selected.push_back(i);
  }
  if (selected.size() <= limit) return selected;
  std::ranges::stable_sort(selected, {}, [&](size_t i) { return -statuses[i].Unfinished(); });
  std::map<std::pair<std::string, std::string>, size_t> counts;
  std::vector<size_t> turns(statuses.size());
  for (const size_t i : selected)
    turns[i] = counts[{statuses[i].group, statuses[i].partition.topic()}]++;
  std::ranges::stable_sort(selected, {}, [&](size_t i) { return turns[i]; });
  selected.resize(limit);
  return selected;
}

}  // namespace conclave::broker
