#include "tools/console/api/record_times.h"

#include "common/network/rpc/fetch_payloads.h"
#include "tools/console/api/leader_requests.h"

namespace conclave::tools::console {

namespace {

constexpr int64_t kOldBatchMs = 60'000;
// Each fetch reads a whole batch. Further positions get their turn in later calls.
constexpr size_t kMaxFetchesOfTime = 32;

TimestampCache::Position KeyOf(const RecordPosition& position) {
  return {position.topic_id, position.partition, position.offset};
}

template <class Request>
Request RequestFor(const std::vector<RecordPosition*>& positions) {
  Request request;
  for (const RecordPosition* position : positions) {
    auto& asked = *request.add_partitions();
    asked.set_topic(position->topic);
    asked.set_partition(position->partition);
    asked.set_offset(position->offset);
  }
  return request;
}

void FetchExactTimes(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
                     const std::vector<RecordPosition*>& positions) {
  auto request = RequestFor<v1::FetchRequest>(positions);
  request.set_decode(true);
  request.set_max_wait_ms(1);
  for (v1::FetchPartition& partition : *request.mutable_partitions()) partition.set_max_bytes(1);
  const auto fetched = CallLeaders(cluster, metadata, fetch_methods::kFetch, std::move(request));
  for (size_t i = 0; i < positions.size(); ++i) {
    const v1::FetchPartitionResult& result = fetched.partitions(static_cast<int>(i));
    if (!result.records().empty()) positions[i]->timestamp_ms = result.records(0).timestamp_ms();
    const bool may_improve = result.error().code() == v1::NONE ? result.records().empty()
                                                               : IsRetriable(result.error().code());
    if (!may_improve) cluster.timestamps().Add(KeyOf(*positions[i]), *positions[i]->timestamp_ms);
  }
}

}  // namespace

void FindRecordTimes(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
                     int64_t now_ms, std::vector<RecordPosition>& positions) {
  std::vector<RecordPosition*> unknown;
  for (RecordPosition& position : positions) {
    position.timestamp_ms = cluster.timestamps().Find(KeyOf(position));
    if (!position.timestamp_ms) unknown.push_back(&position);
  }
  auto request = RequestFor<v1::ListOffsetsRequest>(unknown);
  for (v1::ListOffsetsPartition& partition : *request.mutable_partitions())
    partition.set_spec(v1::OFFSET_SPEC_BATCH);
  const auto batches =
      CallLeaders(cluster, metadata, fetch_methods::kListOffsets, std::move(request));
  std::vector<RecordPosition*> inexact;
  for (size_t i = 0; i < unknown.size(); ++i) {
    const v1::ListOffsetsResult& batch = batches.partitions(static_cast<int>(i));
    if (batch.error().code() != v1::NONE || batch.offset() < 0) continue;
    unknown[i]->timestamp_ms = batch.timestamp_ms();
    if (batch.offset() >= unknown[i]->offset) {
      cluster.timestamps().Add(KeyOf(*unknown[i]), batch.timestamp_ms());
    } else if (batch.timestamp_ms() < now_ms - kOldBatchMs && inexact.size() < kMaxFetchesOfTime) {
      inexact.push_back(unknown[i]);
    }
  }
  FetchExactTimes(cluster, metadata, inexact);
}

}  // namespace conclave::tools::console
