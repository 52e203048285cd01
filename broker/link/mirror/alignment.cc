#include "broker/link/mirror/alignment.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/record_comparison.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::link {
namespace {

// Producers repeat records after a failover, so a few equal ones do not show that the logs agree.
constexpr int64_t kRecordsToAlign = 10'000;
constexpr int kMaxKeptMarkers = 1000;

// Returns a rewind to `offset` with the first marker of each producer from there on. It stops
// reading as soon as it has more than kMaxKeptMarkers.
Future<absl::StatusOr<v1::LinkRewind>> ReadFirstMarkers(const SourceAndMirror& logs,
                                                        Offset offset) {
  v1::LinkRewind rewind;
  if (offset < logs.log.start) co_return rewind;
  rewind.set_offset(offset.value());
  std::set<ProducerId> producers;
  while (offset < logs.log.end && rewind.markers_size() <= kMaxKeptMarkers) {
    CO_ASSIGN_OR_RETURN(const BatchRange range, co_await logs.target.Read(offset));
    for (const ProducedBatch& batch : range.batches) {
      if (batch.header.is_control() && producers.insert(batch.header.producer_id).second)
        rewind.add_markers(batch.bytes.ToString());
    }
    offset = range.end;
  }
  co_return rewind;
}

// Returns a rewind to `offset` with the first marker of each producer from there on, or a rewind to
// offset 0, which needs no markers.
Future<absl::StatusOr<v1::LinkRewind>> RewindWithMarkers(const SourceAndMirror& logs,
                                                         Offset offset) {
  CO_ASSIGN_OR_RETURN(v1::LinkRewind rewind, co_await ReadFirstMarkers(logs, offset));
  if (rewind.markers_size() > kMaxKeptMarkers) rewind.Clear();
  co_return rewind;
}

// Records in `is_committed` how each producer's transaction has ended, according to `rewind`.
void AddOutcomes(const v1::LinkRewind& rewind, std::map<int64_t, bool>& is_committed) {
  for (const int64_t producer : rewind.committed_producers()) is_committed[producer] = true;
  for (const std::string& bytes : rewind.markers()) {
    if (bytes.size() < kBatchHeaderBytes) continue;
    if (const auto marker = MarkerOf(ParseBatchHeader(bytes)))
      is_committed[marker->producer_id.value()] = marker->is_commit;
  }
}

// Returns `rewind` with the producers whose commit markers it removes. It includes those of the
// `previous` rewind, because their transactions may still be open.
Future<absl::StatusOr<v1::LinkRewind>> WithCommittedProducers(const SourceAndMirror& logs,
                                                              v1::LinkRewind previous,
                                                              v1::LinkRewind rewind) {
  const Offset offset(rewind.offset());
  if (!logs.log.has_cut_level || offset <= logs.log.start || !logs.target.CanRewind(offset))
    co_return rewind;
  CO_ASSIGN_OR_RETURN(const v1::LinkRewind removed, co_await ReadFirstMarkers(logs, offset));
  std::map<int64_t, bool> outcomes;
  AddOutcomes(previous, outcomes);
  AddOutcomes(removed, outcomes);
  for (const auto& [producer, is_committed] : outcomes) {
    if (is_committed) rewind.add_committed_producers(producer);
  }
  co_return rewind;
}

// Returns `rewind`, or one to offset 0 if compaction may have changed earlier records because of
// the records or the markers that `rewind` removes.
Future<absl::StatusOr<v1::LinkRewind>> RespectCompaction(const SourceAndMirror& logs,
                                                         v1::LinkRewind rewind) {
  if (!logs.log.tombstone_retention) co_return rewind;
  if (Offset(rewind.offset()) < logs.log.newest_segment) co_return v1::LinkRewind();
  CO_ASSIGN_OR_RETURN(rewind, co_await RewindWithMarkers(logs, Offset(rewind.offset())));
  co_return rewind.markers().empty() ? rewind : v1::LinkRewind();
}

v1::LinkedPartitionRecord WithRewind(const SourceAndMirror& logs, v1::LinkedPartitionRecord record,
                                     v1::LinkRewind rewind) {
  if (logs.target.CanRewind(Offset(rewind.offset()))) {
    record.set_begin_offset(
        std::max(logs.bounds.start.value(),
                 rewind.offset() < logs.log.start.value() ? 0 : logs.log.start.value()));
    *record.mutable_rewind() = std::move(rewind);
    return record;
  }
  record.set_state(record.state() == v1::COPY_STATE_RESTARTING ? v1::COPY_STATE_MISSED_TOMBSTONES
                                                               : v1::COPY_STATE_DIVERGED);
  record.set_problem(absl::StrCat(
      "the copy must go back to offset ", rewind.offset(),
      ", but later records are in the bucket or have expired. Save the records that you need with "
      "'conclave consume', and delete the topic here, without --purge. The link then copies it "
      "again. Groups that the source lacks lose their offsets in it, so first note those with "
      "'conclave group describe'"));
  return record;
}

}  // namespace

Future<absl::StatusOr<v1::LinkedPartitionRecord>> PlanAlignment(const SourceAndMirror& logs,
                                                                v1::LinkedPartitionRecord record) {
  v1::LinkedPartitionRecord copying = record;
  copying.set_state(v1::COPY_STATE_COPYING);
  copying.set_begin_offset(logs.bounds.start.value());
  copying.set_complete_unix_ms(logs.source.executor().clock().WallNow().unix_millis());
  // If the source has deleted all offsets of this log, there is nothing to compare. The records are
  // set aside if a rewind is possible. Otherwise the log follows the deletion.
  const bool has_nothing = logs.log.end <= logs.bounds.start &&
                           (logs.log.start == logs.log.end ||
                            (record.state() == v1::COPY_STATE_ALIGNING &&
                             !logs.log.open_transaction && !logs.target.CanRewind(Offset(0))));
  if (has_nothing || record.state() == v1::COPY_STATE_SKIPPING) co_return copying;
  v1::LinkRewind rewind;
  if (record.state() == v1::COPY_STATE_RESTARTING) co_return WithRewind(logs, record, rewind);
  CO_ASSIGN_OR_RETURN(const RecordComparison comparison,
                      co_await logs.CompareEnds(kRecordsToAlign, std::nullopt));
  // Both logs may have only gaps and markers at these offsets, for example after aborted
  // transactions. They then agree, so a mirror that cannot be rewound need not stop.
  if (comparison.equal_records() == 0 && comparison.agreed_end() == logs.log.end &&
      logs.log.start == logs.bounds.start && !logs.log.open_transaction &&
      !logs.target.CanRewind(Offset(0)))
    co_return copying;
  if (comparison.equal_records() > 0) rewind.set_offset(comparison.agreed_end().value());
  if (Offset(rewind.offset()) < logs.log.end) {
    CO_ASSIGN_OR_RETURN(rewind, co_await RespectCompaction(logs, rewind));
    CO_ASSIGN_OR_RETURN(rewind, co_await WithCommittedProducers(logs, record.rewind(), rewind));
    co_return WithRewind(logs, record, rewind);
  }
  // Each tombstone that the log lacks was written after its last record.
  copying.set_complete_unix_ms(
      std::min(std::max<int64_t>(comparison.agreed_timestamp_ms(), 0), copying.complete_unix_ms()));
  // A log cannot grow at its start, so the status and the promotion report what it lacks there.
  copying.set_begin_offset(logs.common_start().value());
  if (!logs.log.open_transaction) co_return copying;
  CO_ASSIGN_OR_RETURN(rewind, co_await RewindWithMarkers(logs, *logs.log.open_transaction));
  CO_ASSIGN_OR_RETURN(rewind, co_await RespectCompaction(logs, rewind));
  co_return WithRewind(logs, copying, rewind);
}

}  // namespace conclave::link
