#include "broker/link/sync/source_ends.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "conclave/v1/link_records.pb.h"

namespace conclave::link {

Future<SourceEnds> ReadSourceEnds(SourceCluster& source, const LinkedTopics& topics) {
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

Future<std::vector<v1::LateWrites>> FindLateWrites(SourceCluster& source, LinkedTopics topics,
                                                   std::vector<v1::LateWrites> previous) {
  constexpr size_t kMaxLateTopics = 20;
  std::erase_if(topics, [](const auto& entry) { return !entry.second.record.is_promoted(); });
  const SourceEnds ends = co_await ReadSourceEnds(source, topics);
  std::vector<v1::LateWrites> found;
  for (auto topic = ends.begin(); topic != ends.end() && found.size() < kMaxLateTopics; ++topic) {
    const v1::LinkedTopicRecord& record = topics.at(topic->first).record;
    v1::LateWrites late;
    late.set_topic(topic->first);
    late.set_was_forced(record.was_forced());
    const SourceLeader* written = nullptr;
    for (const SourceEnd& end : topic->second) {
      if (!end.bounds.ok()) continue;
      const int64_t promoted = end.leader->partition < record.promoted_ends_size()
                                   ? record.promoted_ends(end.leader->partition)
                                   : 0;
      if (promoted < 0 || end.bounds->end.value() <= promoted) continue;
      late.set_offsets(late.offsets() + end.bounds->end.value() - promoted);
      written = &*end.leader;
    }
    const auto known = std::ranges::find(previous, topic->first, &v1::LateWrites::topic);
    if (written != nullptr) {
      for (const std::string& writer :
           co_await DescribeWriters(source, *written, /*only_open=*/false))
        late.add_writers(writer);
      found.push_back(std::move(late));
    } else if (known != previous.end() && std::ranges::any_of(topic->second, [](const auto& end) {
                 return !end.bounds.ok();
               })) {
      found.push_back(*known);
    }
  }
  co_return found;
}

}  // namespace conclave::link
