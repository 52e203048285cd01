#include "tests/simulation/operator/audit.h"

#include <set>

#include "absl/strings/str_cat.h"
#include "common/network/rpc/fetch_methods.h"
#include "tests/simulation/operator/writers.h"

namespace conclave::operator_sim {
namespace {

absl::StatusOr<PartitionContents> ReadPartition(World& world, const PartitionId& id) {
  auto list = FromText<v1::ListOffsetsRequest>(
      "read_committed: true partitions { spec: OFFSET_SPEC_LATEST }");
  list.mutable_partitions(0)->set_topic_id(id.topic.ToBytes());
  list.mutable_partitions(0)->set_partition(id.index.value());
  ASSIGN_OR_RETURN(const auto listed, world.Ask(fetch_methods::kListOffsets, list));
  const v1::ListOffsetsResult& bounds = listed.partitions(0);
  PartitionContents contents{{}, bounds.offset(), bounds.high_watermark()};
  auto fetch = FromText<v1::FetchRequest>(
      "read_committed: true decode: true min_bytes: 1 max_wait_ms: 3000");
  v1::FetchPartition& asked = *fetch.add_partitions();
  asked.set_topic_id(id.topic.ToBytes());
  asked.set_partition(id.index.value());
  asked.set_leader_epoch(bounds.leader_epoch());
  for (asked.set_offset(bounds.log_start_offset()); asked.offset() < bounds.offset();) {
    ASSIGN_OR_RETURN(const auto fetched, world.Ask(fetch_methods::kFetch, fetch));
    const v1::FetchPartitionResult& part = fetched.partitions(0);
    if (part.next_offset() <= asked.offset())
      return MakeError(v1::NOT_READY, "the leader returns nothing at offset ", asked.offset());
    for (const v1::Record& record : part.records()) {
      for (const v1::RecordHeader& header : record.headers()) {
        if (header.key() == kNumberHeader)
          contents.numbers[record.offset()] = std::stoll(header.value());
      }
    }
    asked.set_offset(part.next_offset());
  }
  const Partition* state = world.image().FindPartition(id);
  if (state == nullptr || state->leader_epoch.value() != bounds.leader_epoch())
    return MakeError(v1::NOT_READY, "the leader has changed");
  return contents;
}

}  // namespace

absl::Status Audit(World& world, Model& model, const PartitionId& id) {
  ASSIGN_OR_RETURN(const PartitionContents contents, ReadPartition(world, id));
  const std::string name =
      world.image().FindTopicIncludingDeleted(id.topic)->name + "-" + ToString(id.index);
  world.plane().WriteTrace(absl::StrCat("audit: ", name, " has ", contents.numbers.size(),
                                        " records below offset ", contents.last_stable_offset));
  model.Update();
  const std::string problem = model.Of(id).Compare(contents, model.may_have_duplicates());
  if (!problem.empty()) world.Check(name + ": " + problem);
  // A link that has not aligned the log with its source may still remove what was read.
  if (world.image().links().CopyingLinkOf(id.topic) != 0 &&
      world.image().links().CopyOf(id).state() != v1::COPY_STATE_COPYING)
    model.Of(id).AllowLoss();
  world.coverage().Count("records audited", contents.numbers.size());
  return contents.last_stable_offset == contents.high_watermark
             ? absl::OkStatus()
             : MakeError(v1::NOT_READY, name + " has an open transaction");
}

std::string FindMissingDeadLetter(World& world, Model& model) {
  std::set<int64_t> missing;
  for (const PartitionId& id : ApplicationPartitions(world.image())) {
    for (const int64_t number : model.Of(id).OwedTo(kShareGroup)) {
      if (model.dead_letters().contains(number)) missing.insert(number);
    }
  }
  if (missing.empty()) return "";
  const auto letters =
      ReadPartition(world, {world.image().FindTopic(kDeadLetters)->id, PartitionIndex(0)});
  if (!letters.ok()) return Describe(letters.status());
  for (const auto& [offset, number] : letters->numbers)
    world.coverage().Count("dead letters found", missing.erase(number));
  return missing.empty() ? "" : absl::StrCat("record ", *missing.begin());
}

}  // namespace conclave::operator_sim
