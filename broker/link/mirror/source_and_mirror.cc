#include "broker/link/mirror/source_and_mirror.h"

#include "absl/strings/str_cat.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/one_sided_values.h"
#include "broker/link/source/source_fetch.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"

namespace conclave::link {
namespace {

// A comparison needs about as many bytes from the source as it has from the mirror. Further ones
// would only bypass the rate limit.
int32_t BytesToMatch(const BatchRange& copied) {
  size_t bytes = 16 << 10;
  for (const ProducedBatch& batch : copied.batches) bytes += batch.bytes.size();
  return static_cast<int32_t>(std::min<size_t>(bytes, 1 << 20));
}

Future<absl::StatusOr<BatchRange>> ReadSource(const SourceAndMirror& logs, Offset from,
                                              int32_t max_bytes) {
  // A source that reads from an object store may send nothing at first.
  for (int attempt = 0; attempt < 10; ++attempt) {
    CO_ASSIGN_OR_RETURN(const auto fetched,
                        co_await FetchOnce(logs.source, {logs.leader, from, max_bytes}));
    CO_ASSIGN_OR_RETURN(BatchRange range, CommittedBatches(fetched, from));
    if (range.end > from) co_return range;
    if (fetched.bounds.stable_end <= from) {
      co_return MakeError(v1::NOT_READY,
                          "the link cannot compare the logs while the "
                          "source has an open transaction at offset ",
                          fetched.bounds.stable_end.value());
    }
  }
  // Older versions of Kafka can remove all batches at the end of a compacted log.
  if (logs.log.tombstone_retention && logs.bounds.stable_end > from)
    co_return BatchRange{{}, logs.bounds.stable_end};
  co_return MakeError(v1::NOT_READY, "the source sends no records at offset ", from.value());
}

// Looks for the records that have replaced `values`, after the end of the mirror.
Future<absl::StatusOr<v1::VerifyLinkResponse>> SearchSuccessors(const SourceAndMirror& logs,
                                                                Offset from,
                                                                OneSidedValues& values) {
  v1::VerifyLinkResponse response;
  response.set_next_offset(from.value());
  if (from < logs.bounds.stable_end) {
    CO_ASSIGN_OR_RETURN(const BatchRange range, co_await ReadSource(logs, from, 8 << 20));
    CO_RETURN_IF_ERROR(SupersedeValues(range, from, values));
    response.set_next_offset(range.end.value());
  }
  response.set_has_more(!values.empty() && Offset(response.next_offset()) < logs.bounds.stable_end);
  if (!values.empty() && !response.has_more()) response.set_difference(values.DescribeFirst());
  co_return response;
}

}  // namespace

Future<absl::StatusOr<SourceAndMirror>> SourceAndMirror::Open(SourceClient& source,
                                                              MirrorTarget& target,
                                                              std::string topic,
                                                              std::string source_topic_id,
                                                              int32_t partition) {
  CO_RETURN_IF_ERROR(co_await source.Refresh());
  const auto leader = source.metadata()->GetLeader(topic, source_topic_id, partition);
  // This reads the offsets of the mirror before those of the source, because both logs may be
  // growing.
  CO_ASSIGN_OR_RETURN(const MirrorLogState log, target.Describe());
  const auto bounds = co_await ReadBounds(source, {leader});
  CO_RETURN_IF_ERROR(bounds[0].status());
  co_return SourceAndMirror{source, target, *leader, *bounds[0], log};
}

Future<absl::Status> SourceAndMirror::Compare(RecordComparison& comparison, Offset end,
                                              MonotonicTime deadline) const {
  BatchRange theirs;
  BatchRange ours;
  while (comparison.position() < end && comparison.difference().empty() &&
         source.executor().clock().Now() < deadline) {
    const Offset from = comparison.position();
    if (ours.end <= from) {
      CO_ASSIGN_OR_RETURN(ours, co_await target.Read(from));
    }
    if (theirs.end <= from) {
      CO_ASSIGN_OR_RETURN(theirs, co_await ReadSource(*this, from, BytesToMatch(ours)));
    }
    for (BatchRange* range : {&ours, &theirs})
      std::erase_if(range->batches,
                    [from](const auto& batch) { return batch.header.next_offset() <= from; });
    CO_RETURN_IF_ERROR(comparison.Add(ours, theirs, end));
  }
  co_return absl::OkStatus();
}

Future<absl::StatusOr<RecordComparison>> SourceAndMirror::CompareEnds(
    int64_t equal_records, std::optional<LeaderEpoch> last_source_epoch) const {
  for (int64_t offsets = 2 * equal_records;; offsets *= 8) {
    const Offset from = std::max(common_start(), common_end() - offsets);
    RecordComparison comparison(
        from, {log.tombstone_retention.has_value(), last_source_epoch, log.open_transaction});
    CO_RETURN_IF_ERROR(co_await Compare(comparison, common_end(), MonotonicTime::Never()));
    if (comparison.equal_records() >= equal_records || from == common_start()) co_return comparison;
  }
}

Future<absl::StatusOr<std::optional<Offset>>> SourceAndMirror::FindRecordWithoutSuccessor(
    Offset from) const {
  OneSidedValues values(/*is_promoted=*/false);
  while (from < (values.empty() ? common_end() : bounds.stable_end)) {
    CO_ASSIGN_OR_RETURN(const BatchRange range, co_await ReadSource(*this, from, 1 << 20));
    CO_RETURN_IF_ERROR(SupersedeValues(range, from, values, common_end()));
    from = range.end;
  }
  co_return values.empty() ? std::nullopt : std::optional(values.first_offset());
}

Future<absl::StatusOr<v1::VerifyLinkResponse>> SourceAndMirror::Verify(
    Offset from, Offset end, VerificationState& state) const {
  if (state.has_compared_all) co_return co_await SearchSuccessors(*this, from, state.one_sided);
  const Offset last = std::min(end, common_end());
  RecordComparison comparison(
      std::max(from, common_start()),
      {log.tombstone_retention.has_value(), std::nullopt, log.open_transaction, &state.one_sided});
  CO_RETURN_IF_ERROR(
      co_await Compare(comparison, last, source.executor().clock().Now() + Duration::Seconds(1)));
  v1::VerifyLinkResponse response;
  response.set_next_offset(comparison.position().value());
  response.set_end_offset(end.value());
  response.set_equal_records(comparison.equal_records());
  response.set_compacted_records(comparison.compacted_records());
  response.set_difference(comparison.difference());
  if (response.difference().empty() && comparison.position() >= last && last < end) {
    response.set_difference(absl::StrCat("the link has copied the offsets before ", end.value(),
                                         ", but the ", last == bounds.end ? "source" : "copy",
                                         " ends at offset ", last.value()));
  }
  state.has_compared_all = comparison.position() >= last;
  response.set_has_more(response.difference().empty() && !state.one_sided.empty());
  co_return response;
}

}  // namespace conclave::link
