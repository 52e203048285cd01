#include "broker/link/sync/source_ends.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/link/source/source_fetch.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/cut_choice.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::link {
namespace {

int64_t CountLate(const v1::LinkedTopicRecord& topic, const SourceEnd& end) {
  if (!end.bounds.ok()) return 0;
  const int32_t partition = end.leader->partition;
  const int64_t promoted =
      partition < topic.promoted_ends_size() ? topic.promoted_ends(partition) : 0;
  return promoted < 0 ? 0 : std::max<int64_t>(end.bounds->end.value() - promoted, 0);
}

// Names the late offsets of each partition, and for the first partition also the producer.
Future<bool> AddLateWriters(SourceClient& source, const v1::LinkedTopicRecord& topic,
                            const std::vector<SourceEnd>& partitions, bool names_producer,
                            v1::LateWrites& late) {
  constexpr int kMaxLatePartitions = 1000;
  for (const SourceEnd& end : partitions) {
    const int64_t count = CountLate(topic, end);
    if (count == 0 || late.writers_size() == kMaxLatePartitions) continue;
    const Offset last = end.bounds->end - 1;
    late.add_writers(absl::StrCat(late.topic(), "-", end.leader->partition, " has the offsets ",
                                  last.value() - count + 1, " to ", last.value()));
    if (late.writers_size() > 1 || !names_producer) continue;
    const auto fetched = co_await FetchOnce(source, {*end.leader, last, 1});
    const auto header = fetched.ok() ? ParseBatchHeader(fetched->batches, 0) : std::nullopt;
    if (header)
      *late.mutable_writers(0) +=
          ", the last from " + co_await DescribeProducer(source, header->producer_id.value());
  }
  co_return true;
}

}  // namespace

Future<SourceEnds> ReadSourceEnds(SourceClient& source, const LinkedTopics& topics) {
  const std::shared_ptr<const SourceMetadata> metadata = source.metadata();
  SourceEnds ends;
  std::vector<absl::StatusOr<SourceLeader>> leaders;
  for (const auto& [name, topic] : topics) {
    const auto found = metadata->GetTopic(name, topic.record.source_topic_id());
    const int32_t count = std::max(
        topic.partitions, found.ok() ? static_cast<int32_t>((*found)->partitions.size()) : 0);
    for (int32_t i = 0; i < count; ++i)
      leaders.push_back(metadata->GetLeader(name, topic.record.source_topic_id(), i));
    ends[name].resize(static_cast<size_t>(count));
  }
  const auto bounds = co_await ReadBounds(source, leaders);
  size_t index = 0;
  for (auto& [name, partitions] : ends) {
    for (SourceEnd& end : partitions) {
      end = {leaders[index], bounds[index]};
      ++index;
    }
  }
  co_return ends;
}

Future<std::vector<v1::LateWrites>> FindLateWrites(SourceClient& source, LinkedTopics topics,
                                                   std::vector<v1::LateWrites> previous) {
  std::erase_if(topics, [](const auto& entry) { return !entry.second.record.is_promoted(); });
  const SourceEnds ends = co_await ReadSourceEnds(source, topics);
  // Finding a producer needs several requests.
  constexpr size_t kTopicsWithProducer = 20;
  std::vector<v1::LateWrites> found;
  for (auto topic = ends.begin(); topic != ends.end(); ++topic) {
    const v1::LinkedTopicRecord& record = topics.at(topic->first).record;
    v1::LateWrites late;
    late.set_topic(topic->first);
    late.set_was_forced(record.was_forced());
    for (const SourceEnd& end : topic->second)
      late.set_offsets(late.offsets() + CountLate(record, end));
    const auto known = std::ranges::find(previous, topic->first, &v1::LateWrites::topic);
    // A source that fails or deletes the topic does not end the report.
    if (known != previous.end() && known->offsets() >= late.offsets()) {
      found.push_back(*known);
    } else if (late.offsets() > 0) {
      co_await AddLateWriters(source, record, topic->second, found.size() < kTopicsWithProducer,
                              late);
      found.push_back(std::move(late));
    }
  }
  co_return found;
}

const v1::CopyReport* FindCopy(const LinkedTopics& topics, const MirrorReports& copies,
                               const SourcePartition& partition) {
  if (!topics.contains(partition.first)) return nullptr;
  const auto copy = copies.find({topics.at(partition.first).id, PartitionIndex(partition.second)});
  return copy == copies.end() ? nullptr : &copy->second;
}

bool HasReached(const v1::CopyReport* copy, const SourceEnd& end) {
  if (!end.bounds.ok()) return false;
  if (end.bounds->end == Offset(0)) return true;
  return copy != nullptr && copy->has_agreed_source_epoch() &&
         copy->agreed_source_epoch() >= end.leader->epoch &&
         copy->copied_end() >= end.bounds->end.value();
}

std::string FindUncopiedEnd(const LinkedTopics& topics, const MirrorReports& copies,
                            const SourceEnds& ends, const v1::CutChoice& choice) {
  for (const auto& [name, partitions] : ends) {
    const v1::LinkedTopicRecord& record = topics.at(name).record;
    for (int32_t i = 0; const SourceEnd& end : partitions) {
      const bool is_copied =
          record.is_promoted()
              ? end.bounds.ok() && !record.was_forced() && CountLate(record, end) == 0
              : HasReached(FindCopy(topics, copies, {name, i}), end);
      if (!is_copied && CutWaitsFor(choice, name, i)) return absl::StrCat(name, "-", i);
      ++i;
    }
  }
  return "";
}

LogStarts StartsToRelease(const LinkedTopics& topics, const MirrorReports& copies,
                          const SourceEnds& ends) {
  LogStarts starts;
  for (const auto& [name, partitions] : ends) {
    for (int32_t i = 0; const SourceEnd& end : partitions) {
      const v1::CopyReport* copy = FindCopy(topics, copies, {name, i++});
      if (copy != nullptr && end.bounds.ok() && end.bounds->start.value() > copy->copied_start())
        starts[PartitionIdIn(*copy)] = end.bounds->start;
    }
  }
  return starts;
}

}  // namespace conclave::link
