#include "common/network/sockets/work_allowance.h"

#include <algorithm>
#include <map>

#include "common/network/sockets/socket_reference.h"

namespace conclave {
namespace {

// The allowances by their file descriptors. An entry stays until its descriptor is used again.
struct AllowancesBySocket {
  // It is never destroyed, because gRPC's threads may outlive main().
  static AllowancesBySocket& Get() {
    static auto* const allowances = new AllowancesBySocket;
    return *allowances;
  }

  Mutex mutex;
  std::map<int, std::pair<SocketReference, std::shared_ptr<WorkAllowance>>> entries
      ABSL_GUARDED_BY(mutex);
};

int64_t UnitsFromPool(int64_t spent) {
  return std::max<int64_t>(spent - WorkAllowance::kOwnUnits, 0);
}

}  // namespace

std::shared_ptr<WorkAllowance> WorkAllowance::Create(int socket, Pool pool) {
  auto allowance = std::make_shared<WorkAllowance>(std::move(pool));
  AllowancesBySocket& all = AllowancesBySocket::Get();
  const MutexLock lock(all.mutex);
  all.entries.insert_or_assign(socket, std::pair(SocketReference(socket), allowance));
  return allowance;
}

std::shared_ptr<WorkAllowance> WorkAllowance::Of(int socket) {
  AllowancesBySocket& all = AllowancesBySocket::Get();
  const MutexLock lock(all.mutex);
  const auto found = all.entries.find(socket);
  if (found == all.entries.end() || !found->second.first.IsOpen()) return nullptr;
  return found->second.second;
}

bool WorkAllowance::Spend(int64_t units) {
  const MutexLock lock(mutex_);
  if (is_lifted_) return true;
  const int64_t needed = UnitsFromPool(spent_ + units) - UnitsFromPool(spent_);
  int64_t left = *pool_;
  do {
    if (left < needed) return false;
  } while (!pool_->compare_exchange_weak(left, left - needed));
  spent_ += units;
  return true;
}

void WorkAllowance::Lift() {
  const MutexLock lock(mutex_);
  if (!is_lifted_.exchange(true)) *pool_ += UnitsFromPool(spent_);
}

}  // namespace conclave
