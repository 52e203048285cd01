#include "broker/server/coordinator/state_memory_tracker.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/request_account.h"

namespace conclave::broker {

std::string OwnerNameOf(const RequestContext& client) {
  constexpr size_t kMaxOwnerBytes = 300;
  return ToValidUtf8(AccountOf(client).substr(0, kMaxOwnerBytes));
}

StateMemoryTracker::~StateMemoryTracker() {
  for (const auto& [key, entry] : entries_) memory_.Resize(entry.owner, entry.size, {});
}

absl::StatusOr<StateMemoryTracker::Admission> StateMemoryTracker::Admit(const std::string& key,
                                                                        const std::string& user,
                                                                        StateSize growth) {
  auto entry = entries_.find(key);
  if (entry != entries_.end() && entry->second.owner.empty() && !user.empty()) {
    memory_.Resize("", entry->second.size, {});
    memory_.Resize(user, {}, entry->second.size);
    entry->second.owner = user;
  }
  if (growth == StateSize()) return Admission();
  RETURN_IF_ERROR(memory_.Admit(entry == entries_.end() ? user : entry->second.owner, growth));
  if (entry == entries_.end()) entry = entries_.emplace(key, Entry{user, {}}).first;
  ++entry->second.admissions;
  return Admission(this, [this, entry, tracker = lifetime_.Watch()](void*) {
    if (tracker.expired()) return;
    --entry->second.admissions;
    Measure(entry);
  });
}

void StateMemoryTracker::Add(const std::string& key, const std::string& owner) {
  if (const auto [entry, is_new] = entries_.try_emplace(key); is_new) entry->second.owner = owner;
}

void StateMemoryTracker::Measure(const std::string& key) {
  if (const auto entry = entries_.find(key); entry != entries_.end()) Measure(entry);
}

void StateMemoryTracker::MeasureAll() {
  for (auto next = entries_.begin(); next != entries_.end();) Measure(next++);
}

void StateMemoryTracker::Measure(Entries::iterator entry) {
  const StateSize size = size_of_(entry->first);
  memory_.Resize(entry->second.owner, std::exchange(entry->second.size, size), size);
  if (size == StateSize() && entry->second.admissions == 0) entries_.erase(entry);
}

std::string StateMemoryTracker::OwnerOf(const std::string& key) const {
  const auto entry = entries_.find(key);
  return entry == entries_.end() ? "" : entry->second.owner;
}

}  // namespace conclave::broker
