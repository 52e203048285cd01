#include "tests/simulation/link/differing_tail.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/fs/sim_file_system.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/record_view.h"
#include "glog/logging.h"

namespace conclave::link_sim {
namespace {

// Adds the values of all segments in a folder and below it.
void AddValuesIn(SimFileSystem& fs, const std::string& folder, std::set<std::string>& values) {
  for (const DirectoryEntry& entry : fs.List(folder).value_or(std::vector<DirectoryEntry>())) {
    const std::string path = JoinPath(folder, entry.name);
    if (entry.is_directory) AddValuesIn(fs, path, values);
    if (!path.ends_with(".log")) continue;
    const Buffer bytes(ReadWholeFile(fs, path, entry.size).value_or(""));
    for (const PlacedBatch& placed : CheckBatchRun(bytes).value_or(std::vector<PlacedBatch>())) {
      const Buffer batch =
          bytes.Sub(placed.position, static_cast<size_t>(placed.header.size_bytes()));
      CHECK(VisitRecords(batch, [&](const RecordView& record) {
              values.emplace(record.value.value_or(""));
            }).ok());
    }
  }
}

}  // namespace

DifferingTail::DifferingTail(LinkOperator& link, Place place)
    : source_(link.source()), copy_(link.copy()), place_(std::move(place)) {
  const auto& original = source_.history().LogOf(place_).committed;
  const auto& own = copy_.history().LogOf(place_).committed.records();
  const Offset deleted = source_.history().DeletedBelow(place_);
  Offset common_end;
  for (const auto& [offset, record] : own) {
    if (!record.counts || offset < deleted) continue;
    if (original.Contains({offset, record.timestamp_ms, record.key, record.value, {}}) &&
        original.records().at(offset).counts) {
      if (values_.empty()) common_end = offset + 1;
    } else {
      values_[offset] = record.value.value_or("");
    }
  }
  start_ = common_end;
  for (const auto& [offset, record] : own) {
    if (record.decided_at.value_or(common_end) >= common_end) start_ = std::min(start_, offset);
  }
}

void DifferingTail::CheckRewound() {
  const Offset deleted =
      std::max(copy_.history().DeletedBelow(place_), source_.history().DeletedBelow(place_));
  for (const auto& [epoch, offset] : copy_.history().LogOf(place_).rewinds) {
    copy_.coverage().Count("rewinds");
    if (offset < start_ && start_ > deleted)
      copy_.Check(place_.text() + " is copied again from " + ToString(offset) + " instead of " +
                  ToString(start_));
  }
  std::set<std::string> set_aside;
  for (int node = ControlPlane::kControllers; node < copy_.plane().nodes(); ++node) {
    for (const control_sim::SimDisk& disk : copy_.plane().DisksOf(node))
      AddValuesIn(*disk.fs, JoinPath(disk.path, "set-aside"), set_aside);
  }
  for (const auto& [offset, value] : values_) {
    if (offset < deleted) continue;
    copy_.coverage().Count("records set aside");
    if (!set_aside.contains(value))
      copy_.Check("no broker has set aside offset " + ToString(offset) + " of " + place_.text());
  }
}

}  // namespace conclave::link_sim
