#include "broker/bucket/garbage_sweep.h"

#include <cstddef>
#include <deque>
#include <vector>

#include "absl/strings/str_split.h"
#include "broker/bucket/previous_owner_objects.h"
#include "broker/bucket/root_search.h"
#include "common/base/error/coroutine_macros.h"
#include "conclave/internal/tier_records.pb.h"
#include "glog/logging.h"

namespace conclave::bucket {
namespace {

constexpr size_t kConcurrentDeletions = 8;

// A key has the form topics/TOPIC/PARTITION/NAME.
std::optional<ObjectName> NameInKey(const std::string& key) {
  const std::vector<std::string> parts = absl::StrSplit(key, absl::MaxSplits('/', 3));
  return parts.size() == 4 ? ObjectName::Parse(parts[3]) : std::nullopt;
}

// A later commit uses only the objects of this manifest, and those of later generations.
Future<absl::StatusOr<bool>> IsUnusedForGood(const Manifest& manifest,
                                             const PreviousOwnerObjects& earlier, ObjectName name) {
  if (earlier.MustKeep(name)) co_return false;
  const v1::TierPointer& pointer = manifest.pointer();
  if (name.authority.owner == pointer.owner() && name.generation > pointer.generation())
    co_return false;
  CO_ASSIGN_OR_RETURN(const bool is_used, co_await manifest.Uses(name));
  co_return !is_used;
}

Future<absl::StatusOr<bool>> IsAnyObject(ObjectName) { co_return true; }

}  // namespace

Future<absl::Status> GarbageSweep::SweepPartition(Manifest manifest, Scope scope) {
  if (manifest.pointer().owner() != owner_.number.value()) co_return absl::OkStatus();
  // If the root is missing or damaged, the older roots are the best way to find the records again.
  // So this check does not use the cache.
  const Part<v1::TierRoot> root = manifest.RootPart();
  CO_ASSIGN_OR_RETURN(Buffer bytes, co_await client_.Get(root.key, root.range));
  // The network may have damaged the first download.
  if (!root.decode(bytes).ok()) {
    CO_ASSIGN_OR_RETURN(bytes, co_await client_.Get(root.key, root.range));
  }
  CO_RETURN_IF_ERROR(root.decode(bytes).status());
  std::vector<ObjectName> roots;
  if (owner_.number.value() > 1) {
    CO_ASSIGN_OR_RETURN(roots,
                        co_await ListNames(client_, manifest.partition(), ObjectKind::kRoot));
  }
  const PreviousOwnerObjects earlier(roots, manifest.pointer());
  const auto last_offset =
      scope == Scope::kAll ? std::nullopt : std::optional(Offset(manifest.pointer().log_start()));
  for (const ObjectKind kind : {ObjectKind::kRoot, ObjectKind::kPage, ObjectKind::kRecords}) {
    CO_RETURN_IF_ERROR(co_await SweepFolder(
        FolderOf(manifest.partition(), kind), last_offset,
        [&](const ObjectName& name) { return IsUnusedForGood(manifest, earlier, name); },
        DeletionReason::kSuperseded));
  }
  co_return absl::OkStatus();
}

Future<absl::Status> GarbageSweep::PurgeTopic(TopicId topic) {
  return SweepFolder(FolderOf(topic), std::nullopt, &IsAnyObject, DeletionReason::kTopicPurged);
}

Future<absl::Status> GarbageSweep::SweepFolder(std::string folder,
                                               std::optional<Offset> last_offset,
                                               IsGarbage is_garbage, DeletionReason reason) {
  std::string page;
  do {
    CO_ASSIGN_OR_RETURN(const bucket::BucketResponse listed, co_await client_.List(folder, page));
    page = listed.next_page;
    std::vector<bucket::ObjectInfo> garbage;
    for (const bucket::ObjectInfo& object : listed.objects) {
      const std::optional<ObjectName> name = NameInKey(object.key);
      if (!name || name->authority.owner > owner_.number.value()) continue;
      if (last_offset && name->first_offset > *last_offset) {
        page.clear();
        break;
      }
      CO_ASSIGN_OR_RETURN(const bool is_unused, co_await is_garbage(*name));
      if (is_unused) garbage.push_back(object);
    }
    if (garbage.empty()) continue;
    // A restored cluster may still have the topic that this one has purged.
    CO_RETURN_IF_ERROR(co_await bucket::CheckOwner(client_, owner_));
    VLOG(1) << "deletes " << garbage.size() << " objects in " << folder << " (reason: " << reason
            << ")";
    CO_RETURN_IF_ERROR(co_await Delete(garbage));
  } while (!page.empty());
  co_return absl::OkStatus();
}

Future<absl::Status> GarbageSweep::Delete(std::span<const bucket::ObjectInfo> garbage) {
  std::deque<Future<absl::Status>> running;
  size_t started = 0;
  for (const bucket::ObjectInfo& object : garbage) {
    while (started < garbage.size() && running.size() < kConcurrentDeletions)
      running.push_back(client_.Delete(garbage[started++].key));
    CO_RETURN_IF_ERROR(co_await running.front());
    running.pop_front();
    ++deleted_objects_;
    deleted_bytes_ += object.size;
  }
  co_return absl::OkStatus();
}

}  // namespace conclave::bucket
