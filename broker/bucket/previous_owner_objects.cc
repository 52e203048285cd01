#include "broker/bucket/previous_owner_objects.h"

namespace conclave::bucket {

PreviousOwnerObjects::PreviousOwnerObjects(std::span<const ObjectName> roots,
                                           const v1::TierPointer& pointer)
    : owner_(pointer.owner()), log_start_(pointer.log_start()) {
  for (const ObjectName& root : roots) {
    const int32_t owner = root.authority.owner;
    if (owner > owner_) continue;
    // A root that continues another one has a greater generation.
    if (owner > 1 && root.generation == 1 && (!new_beginning_ || root.IsNewerThan(*new_beginning_)))
      new_beginning_ = root;
    if (owner == owner_) continue;
    ObjectName& last = last_roots_.try_emplace(owner, root).first->second;
    if (root.IsNewerThan(last)) last = root;
  }
}

bool PreviousOwnerObjects::MustKeep(const ObjectName& name) const {
  const int32_t owner = name.authority.owner;
  if (new_beginning_ && (name == *new_beginning_ || owner < new_beginning_->authority.owner))
    return true;
  if (owner == owner_) return false;
  const auto last = last_roots_.find(owner);
  const bool has_root = last != last_roots_.end();
  // Later sweeps need the last root for this decision.
  if (name.kind == ObjectKind::kRoot) return !has_root || !last->second.IsNewerThan(name);
  const bool was_judged = has_root && name.generation <= last->second.generation;
  return !was_judged && name.first_offset >= log_start_;
}

}  // namespace conclave::bucket
