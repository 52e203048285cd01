#include "common/network/tcp/send_budget.h"

#include <algorithm>
#include <utility>

namespace conclave {

void SendBudget::Report(uint64_t connection, size_t unsent_bytes, std::function<void()> give_up) {
  Remove(connection);
  if (unsent_bytes == 0) return;
  backlogs_[connection] = {unsent_bytes, std::move(give_up)};
  memory_.Add(unsent_bytes);
  while (memory_.IsExceeded(/*has_one_user=*/backlogs_.size() == 1)) {
    const auto largest = std::ranges::max_element(
        backlogs_, {}, [](const auto& entry) { return entry.second.bytes; });
    largest->second.give_up();
    Remove(largest->first);
  }
}

void SendBudget::Remove(uint64_t connection) {
  if (const auto backlog = backlogs_.extract(connection)) memory_.Remove(backlog.mapped().bytes);
}

}  // namespace conclave
