#include "broker/partition/replica_reporter.h"

#include "absl/strings/str_cat.h"

namespace conclave::broker {

void ReplicaReporter::Update() {
  ReplicaReport report;
  report.directory = shard_.directory;
  report.needs_room = is_short_of_space_;
  for (const PartitionId& id : partitions_.Troubled()) {
    if (const DamagedLog* damaged = partitions_.FindDamagedLog(id)) {
      report.damaged[id] = {damaged->what, /*open=*/false};
    } else if (const Replica* replica = partitions_.FindReplica(id)) {
      report.damaged[id] = {*replica->damage(), /*open=*/true};
    } else if (const LogCreation* creation = partitions_.FindCreation(id)) {
      // Report the partition as damaged, so that the controller prefers another in-sync replica as
      // the leader.
      report.damaged[id] = {absl::StrCat("its log cannot be created: ", creation->error.message()),
                            /*open=*/true};
    }
  }
  for (const PartitionId& id : image_.PartitionsLedBy(kNoBroker)) {
    const Replica* replica = partitions_.FindReplica(id);
    if (replica != nullptr && !replica->is_truncating()) {
      report.ends[id] = {replica->log().last_epoch(), replica->log().log_end()};
    }
  }
  for (const ReplicaReport::SetAside& records : set_aside_.entries()) {
    if (shard_.Owns(records.partition)) report.set_aside.push_back(records);
  }
  if (report == current_) return;
  current_ = std::move(report);
  on_change_(current_);
}

}  // namespace conclave::broker
