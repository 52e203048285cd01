#include "common/tcp/send_budget.h"

#include <utility>

namespace conclave {

void SendBudget::Report(uint64_t connection, size_t unsent_bytes, bool has_progressed,
                        std::function<void()> give_up) {
  auto place = backlogs_.end();
  if (const auto before = by_connection_.extract(connection)) {
    used_ -= before.mapped()->bytes;
    const auto next = backlogs_.erase(before.mapped());
    if (!has_progressed) place = next;
  }
  if (unsent_bytes == 0) return;
  by_connection_[connection] =
      backlogs_.insert(place, {connection, unsent_bytes, std::move(give_up)});
  used_ += unsent_bytes;
  while (used_ > limit_ && backlogs_.size() > 1) {
    const Backlog oldest = std::move(backlogs_.front());
    Remove(oldest.connection);
    oldest.give_up();
  }
}

}  // namespace conclave
