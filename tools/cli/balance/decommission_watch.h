#ifndef CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_WATCH_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_WATCH_H_

#include <cstdint>
#include <set>
#include <string>

#include "conclave/v1/balance.pb.h"

namespace conclave::tools {

// Follows one decommission through successive answers of GetBalance. It does no I/O.
class DecommissionWatch {
 public:
  enum class State {
    kRunning,
    kBrokerRemoved,
    kDirectoryEmpty,
    // The controller no longer lists the decommission, and the broker is still in the cluster.
    kCancelled,
  };

  // Watches the decommission of `directory`, or of the whole broker if `directory` is empty. The
  // controller must have stored the decommission already.
  DecommissionWatch(int32_t broker, std::string directory);

  State Update(const v1::GetBalanceResponse& status);

  // The following methods describe the last update that returned kRunning.

  // Returns the progress as one line without a line break, such as "40 %, 3 of 5 replicas and 1.0
  // GiB left".
  const std::string& progress() const { return progress_; }
  // Returns a bar such as "[######..........]".
  std::string Bar() const;
  // Returns lines about the problems that have begun to block the decommission since the previous
  // Update(); often empty.
  const std::string& new_obstacles() const { return new_obstacles_; }

 private:
  const v1::DecommissionProgress* FindGoal(const v1::GetBalanceResponse& status) const;
  void UpdateObstacles(const v1::GetBalanceResponse& status);

  const int32_t broker_;
  std::string directory_;
  int percent_ = 0;
  std::string progress_;
  // The reasons why moves were blocked at the last Update().
  std::set<std::string> causes_;
  std::string new_obstacles_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_DECOMMISSION_WATCH_H_
