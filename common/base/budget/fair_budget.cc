#include "common/base/budget/fair_budget.h"

#include <atomic>
#include <map>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"

namespace conclave {

struct FairBudget::State {
  bool Allows(size_t own, size_t bytes) const {
    if (bytes <= kSmallBytes) return used + bytes + own / 4 <= limit;
    return used + bytes + own <= limit - limit / 8;
  }

  std::atomic<size_t> limit = 0;
  std::atomic<size_t> used = 0;
  std::atomic<size_t> refusals = 0;
  Mutex mutex;
  // No value is 0.
  std::map<std::string, size_t> clients ABSL_GUARDED_BY(mutex);
};

FairBudget::FairBudget(size_t limit_bytes) : state_(std::make_shared<State>()) {
  SetLimit(limit_bytes);
}

void FairBudget::SetLimit(size_t bytes) { state_->limit = bytes; }
size_t FairBudget::limit_bytes() const { return state_->limit; }
size_t FairBudget::used_bytes() const { return state_->used; }
size_t FairBudget::refusals() const { return state_->refusals; }

FairBudget::Reservation FairBudget::Reserve(const std::string& client, size_t bytes) {
  return Add(client, bytes, /*may_refuse=*/true);
}

FairBudget::Reservation FairBudget::Charge(const std::string& client, size_t bytes) {
  return Add(client, bytes, /*may_refuse=*/false);
}

FairBudget::Reservation FairBudget::Add(const std::string& client, size_t bytes, bool may_refuse) {
  if (bytes == 0) return state_;
  State& state = *state_;
  const MutexLock lock(state.mutex);
  const auto [own, is_new] = state.clients.try_emplace(client, 0);
  if (may_refuse && !state.Allows(own->second, bytes)) {
    if (is_new) state.clients.erase(own);
    ++state.refusals;
    return nullptr;
  }
  own->second += bytes;
  state.used += bytes;
  return {&state, [alive = state_, entry = own, bytes](State* shared) {
            const MutexLock releasing(shared->mutex);
            shared->used -= bytes;
            if ((entry->second -= bytes) == 0) shared->clients.erase(entry);
          }};
}

}  // namespace conclave
