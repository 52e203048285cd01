#include "broker/bucket/manifest_edit.h"

#include <algorithm>
#include <map>

#include "broker/bucket/format/extents.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "glog/logging.h"

namespace conclave::bucket {
namespace {

int64_t LastOffsetOf(const v1::RememberedProducer& producer) {
  return std::max<int64_t>(
      producer.marker().offset(),
      producer.batches().empty() ? 0 : producer.batches().rbegin()->last_offset());
}

}  // namespace

absl::Status ManifestEdit::Append(const RecordsObject& object) {
  const v1::TierExtent& extent = object.extent;
  // The log start of an empty tier may be inside the first batch.
  const bool fits = root_.extents().empty()
                        ? extent.first_offset() <= root_.end() && root_.end() < extent.end_offset()
                        : extent.first_offset() == root_.end();
  const int32_t last_epoch = root_.epochs().empty() ? -1 : root_.epochs().rbegin()->epoch();
  if (!fits || object.epochs.front().epoch() < last_epoch) {
    return MakeError(v1::INVALID_REQUEST, "records from offset ", extent.first_offset(),
                     " and leader epoch ", object.epochs.front().epoch(),
                     " cannot continue a tier that ends at offset ", root_.end(),
                     " in leader epoch ", last_epoch);
  }
  *root_.add_extents() = extent;
  root_.set_end(extent.end_offset());
  for (const v1::TierEpoch& epoch : object.epochs) {
    if (epoch.epoch() > last_epoch) *root_.add_epochs() = epoch;
  }
  std::map<ProducerId, v1::TierCutTransaction> cut = object.cut_transactions;
  for (const v1::TierCutTransaction& earlier : root_.cut_transactions()) {
    const ProducerId producer(earlier.producer_id());
    if (!object.ended_transactions.contains(producer)) cut[producer] = earlier;
  }
  root_.clear_cut_transactions();
  for (const auto& [producer, transaction] : cut) *root_.add_cut_transactions() = transaction;
  return absl::OkStatus();
}

void ManifestEdit::SetProducers(v1::RememberedProducers producers, int max_count) {
  auto& all = *producers.mutable_producers();
  if (all.size() > max_count) {
    std::stable_sort(all.pointer_begin(), all.pointer_end(),
                     [](const v1::RememberedProducer* a, const v1::RememberedProducer* b) {
                       return LastOffsetOf(*a) > LastOffsetOf(*b);
                     });
    all.DeleteSubrange(max_count, all.size() - max_count);
  }
  *root_.mutable_producers() = std::move(producers);
}

std::optional<v1::TierPage> ManifestEdit::FullPage() const {
  const Extents& extents = root_.extents();
  // The first extent stays in the root, because the pointer describes it.
  if (extents.size() <= page_extents_) return std::nullopt;
  const auto first = extents.end() - page_extents_;
  if (std::any_of(first, extents.end(),
                  [&](const v1::TierExtent& extent) { return extent.height() != first->height(); }))
    return std::nullopt;
  v1::TierPage page;
  page.mutable_extents()->Add(first, extents.end());
  return page;
}

void ManifestEdit::Fold(const v1::TierRange& stored) {
  v1::TierExtent parent = Summarize(FullPage().value().extents());
  *parent.mutable_contents() = stored;
  root_.mutable_extents()->DeleteSubrange(root_.extents_size() - page_extents_, page_extents_);
  *root_.add_extents() = std::move(parent);
}

std::optional<v1::TierExtent> ManifestEdit::Expire(const Retention& retention) {
  Extents& extents = *root_.mutable_extents();
  uint64_t bytes = extents.empty() ? 0 : Summarize(extents).record_bytes();
  int64_t start = retention.log_start.value();
  int expired = 0;
  for (; expired < extents.size() && retention.Covers(extents[expired], bytes); ++expired) {
    bytes -= extents[expired].record_bytes();
    start = std::max(start, extents[expired].end_offset());
  }
  if (start > root_.log_start())
    RememberDeletion(start <= root_.end() ? retention.remembered_at : std::nullopt);
  root_.mutable_deleted_extents()->Add(extents.begin(), extents.begin() + expired);
  extents.DeleteSubrange(0, expired);
  MoveLogStart(start);
  ForgetDeletions(retention.forgets_before);
  if (extents.empty() || extents[0].height() == 0) return std::nullopt;
  return extents[0];
}

void ManifestEdit::Unfold(const v1::TierPage& page) {
  CHECK(!root_.extents().empty() && root_.extents(0).height() != 0);
  Extents extents = page.extents();
  extents.Add(root_.extents().begin() + 1, root_.extents().end());
  *root_.mutable_extents() = std::move(extents);
}

void ManifestEdit::RememberDeletion(std::optional<WallTime> now) {
  // A restore cannot undo this deletion. It must then not undo earlier ones either, or the log
  // would have a gap.
  if (!now) return root_.clear_deletions();
  // One deletion may need several calls of Expire(). It begins at an object, and not at a page.
  if (!root_.deletions().empty() && now->unix_millis() == root_.deletions().rbegin()->unix_ms())
    return;
  if (root_.extents().empty() || root_.extents(0).height() != 0) return;
  v1::TierDeletion& deletion = *root_.add_deletions();
  deletion.set_log_start(root_.log_start());
  deletion.set_unix_ms(now->unix_millis());
}

void ManifestEdit::ForgetDeletions(std::optional<WallTime> before) {
  // The limit keeps this part of a root below about 200 KB.
  constexpr int kMaxRemembered = 1000;
  auto& deletions = *root_.mutable_deletions();
  Extents& deleted = *root_.mutable_deleted_extents();
  for (; !deletions.empty(); deletions.DeleteSubrange(0, 1)) {
    deleted.erase(deleted.begin(), FirstEndingAfter(deleted, Offset(deletions[0].log_start())));
    const bool is_old = before && deletions[0].unix_ms() < before->unix_millis();
    if (!is_old && std::max(deletions.size(), deleted.size()) <= kMaxRemembered) return;
  }
  deleted.Clear();
}

void ManifestEdit::MoveLogStart(int64_t offset) {
  root_.set_log_start(std::max(root_.log_start(), offset));
  if (root_.log_start() > root_.end()) {
    // Records were deleted before their upload, so the tier jumps over them. The stored epochs,
    // producers and transactions describe the old end, and would be wrong for the new one.
    root_.set_end(root_.log_start());
    root_.clear_epochs();
    root_.clear_producers();
    root_.clear_cut_transactions();
  }
  // The epoch of the last record before the log start stays, as in a log on a disk.
  int unused = 0;
  while (unused + 1 < root_.epochs_size() && root_.epochs(unused + 1).start() < root_.log_start())
    ++unused;
  root_.mutable_epochs()->DeleteSubrange(0, unused);
}

}  // namespace conclave::bucket
