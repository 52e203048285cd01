#include "common/network/rpc/quota_backlog.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/request_account.h"

namespace conclave {
namespace {

// The backlog checks this often whether the quota has been raised.
constexpr Duration kLongestBacklogPause = Duration::Milliseconds(500);

}  // namespace

QuotaBacklog::QuotaBacklog(const RequestContext& client, std::optional<FairBudget> memory,
                           Executor& executor)
    : client_(client), memory_(std::move(memory)), executor_(executor) {}

QuotaBacklog::~QuotaBacklog() { Clear(); }

bool QuotaBacklog::MustWait() const {
  return !empty() || (!client_.is_kafka && client_.guard->ThrottleTime() > Duration());
}

absl::Status QuotaBacklog::Add(size_t bytes, Executor::Task pass) {
  FairBudget::Reservation memory;
  if (memory_) {
    auto reserved = RequestAccount(*memory_, client_).Reserve(bytes);
    // OVERLOADED would claim that the earlier messages of the stream have had no effect.
    if (!reserved.ok()) {
      return MakeError(v1::NETWORK_EXCEPTION, "too many messages of ", AccountOf(client_),
                       " wait for its quota. Use fewer streams, or raise the quota");
    }
    memory = *std::move(reserved);
  }
  const MonotonicTime due = executor_.clock().Now() + client_.guard->ThrottleTime();
  client_.guard->Charge(bytes);
  waiting_.push_back({due, std::move(memory), std::move(pass)});
  if (!timer_) PassFirstLater();
  return absl::OkStatus();
}

void QuotaBacklog::RunInOrder(Executor::Task task) {
  if (empty()) return std::move(task)();
  waiting_.push_back({waiting_.back().due, nullptr, std::move(task)});
}

void QuotaBacklog::Clear() {
  if (timer_) executor_.Cancel(*std::exchange(timer_, std::nullopt));
  waiting_.clear();
}

bool QuotaBacklog::IsFirstDue() const {
  return waiting_.front().due <= executor_.clock().Now() ||
         client_.guard->ThrottleTime() <= Duration();
}

void QuotaBacklog::PassFirstLater() {
  const Duration rest = IsFirstDue() ? Duration() : waiting_.front().due - executor_.clock().Now();
  timer_ = executor_.PostAfter(std::clamp(rest, Duration(), kLongestBacklogPause), [this] {
    timer_.reset();
    if (!IsFirstDue()) return PassFirstLater();
    Waiting first = std::move(waiting_.front());
    waiting_.pop_front();
    if (!empty()) PassFirstLater();
    first.memory.reset();
    std::move(first.pass)();
  });
}

}  // namespace conclave
