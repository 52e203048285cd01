#include "broker/bucket/format/extents.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/bucket/format/sealed_message.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"

namespace conclave::bucket {
namespace {

// With two extents on each page, this height is enough for all offsets.
constexpr int32_t kMaxHeight = 63;
constexpr uint64_t kMaxObjectBytes = uint64_t{1} << 40;

bool IsValidExtent(const v1::TierExtent& extent) {
  const v1::TierRange& contents = extent.contents();
  const std::optional<ObjectName> name = ObjectName::Parse(contents.object());
  return name && name->kind == (extent.height() == 0 ? ObjectKind::kRecords : ObjectKind::kPage) &&
         name->first_offset.value() == extent.first_offset() &&
         extent.first_offset() < extent.end_offset() && extent.height() >= 0 &&
         extent.height() <= kMaxHeight && extent.max_timestamp_ms() >= kNoTimestamp &&
         extent.newest_unix_ms() >= 0 && contents.size() > 0 &&
         contents.size() <= kMaxSealedBytes && contents.position() <= kMaxObjectBytes;
}

absl::Status CheckExtents(const Extents& extents, const std::string& key) {
  for (int i = 0; i < extents.size(); ++i) {
    if (!IsValidExtent(extents[i]) ||
        (i > 0 && extents[i].first_offset() != extents[i - 1].end_offset())) {
      return DamagedObject(
          key, absl::StrCat("its extent at offset ", extents[i].first_offset(), " is not valid"));
    }
  }
  return absl::OkStatus();
}

}  // namespace

v1::TierExtent Summarize(const Extents& extents) {
  v1::TierExtent all = extents[0];
  all.clear_contents();
  all.set_height(all.height() + 1);
  all.set_record_bytes(0);
  for (const v1::TierExtent& extent : extents) {
    all.set_end_offset(extent.end_offset());
    all.set_record_bytes(all.record_bytes() + extent.record_bytes());
    all.set_max_timestamp_ms(std::max(all.max_timestamp_ms(), extent.max_timestamp_ms()));
    all.set_newest_unix_ms(std::max(all.newest_unix_ms(), extent.newest_unix_ms()));
  }
  return all;
}

v1::TierPointer PointerTo(const v1::TierRoot& root, const ObjectName& name, uint64_t object_bytes) {
  v1::TierPointer pointer;
  *pointer.mutable_handovers() = root.handovers();
  pointer.set_owner(name.authority.owner);
  pointer.set_generation(name.generation);
  pointer.mutable_root()->set_object(name.ToString());
  pointer.mutable_root()->set_size(object_bytes);
  pointer.set_log_start(root.log_start());
  pointer.set_end(root.end());
  pointer.set_is_backup(root.is_backup());
  pointer.set_clean_end(root.clean_end());
  if (!root.deletions().empty()) {
    pointer.set_kept_start(root.deletions(0).log_start());
    pointer.set_kept_since_unix_ms(root.deletions(0).unix_ms());
  }
  pointer.set_end_epoch(root.epochs().empty() ? -1 : root.epochs().rbegin()->epoch());
  *pointer.mutable_recent_epochs() = root.epochs();
  KeepOnlyRecentEpochs(pointer);
  if (root.extents().empty()) return pointer;
  pointer.set_record_bytes(Summarize(root.extents()).record_bytes());
  pointer.set_oldest_object_bytes(root.extents(0).record_bytes());
  pointer.set_oldest_object_unix_ms(root.extents(0).newest_unix_ms());
  return pointer;
}

void KeepOnlyRecentEpochs(v1::TierPointer& pointer) {
  constexpr int kRecentEpochs = 16;
  auto& epochs = *pointer.mutable_recent_epochs();
  epochs.DeleteSubrange(0, std::max(epochs.size() - kRecentEpochs, 0));
}

v1::TierRoot WithoutDeletions(v1::TierRoot root) {
  if (!root.deletions().empty())
    root.set_log_start(std::min(root.log_start(), root.deletions(0).log_start()));
  root.mutable_deleted_extents()->MergeFrom(root.extents());
  root.mutable_extents()->Swap(root.mutable_deleted_extents());
  root.clear_deleted_extents();
  root.clear_deletions();
  return root;
}

absl::Status CheckRoot(const v1::TierRoot& root, const std::string& key) {
  if (!root.deletions().empty() || !root.deleted_extents().empty())
    RETURN_IF_ERROR(CheckRoot(WithoutDeletions(root), key));
  RETURN_IF_ERROR(CheckExtents(root.extents(), key));
  bool covers_log = root.log_start() >= 0 && root.log_start() == root.end();
  if (!root.extents().empty()) {
    const v1::TierExtent& first = root.extents(0);
    covers_log = first.height() == 0 && first.first_offset() <= root.log_start() &&
                 root.log_start() < first.end_offset() &&
                 root.extents().rbegin()->end_offset() == root.end();
  }
  return covers_log ? absl::OkStatus() : DamagedObject(key, "its extents do not fit its offsets");
}

absl::Status CheckPage(const v1::TierPage& page, const v1::TierExtent& parent,
                       const std::string& key) {
  RETURN_IF_ERROR(CheckExtents(page.extents(), key));
  const auto is_child = [&](const v1::TierExtent& extent) {
    return extent.height() == parent.height() - 1;
  };
  if (!page.extents().empty() && std::ranges::all_of(page.extents(), is_child)) {
    v1::TierExtent summary = Summarize(page.extents());
    *summary.mutable_contents() = parent.contents();
    if (summary.SerializeAsString() == parent.SerializeAsString()) return absl::OkStatus();
  }
  return DamagedObject(key, "it is not the page that the manifest describes");
}

}  // namespace conclave::bucket
