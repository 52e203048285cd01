#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_CRASHING_CLIENT_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_CRASHING_CLIENT_H_

#include <memory>
#include <string>

#include "common/base/random/random.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// Runs a client in a process that crashes now and then, and that starts again after it has ended.
// Process has the constructor (context, host, transactional id, random), and a method has_ended().
template <class Process>
class CrashingClient {
 public:
  CrashingClient(TransactionContext& context, const Random& random, const std::string& name,
                 std::string transactional_id)
      : context_(context),
        random_(random.Fork(name)),
        host_(context.cluster.scheduler(), context.cluster.plane().network(), name),
        id_(std::move(transactional_id)) {
    Supervise();
  }
  ~CrashingClient() { host_.executor().Stop(); }

  const std::string& name() const { return host_.name(); }
  // Ends the process for good. Its transaction stays open.
  void Kill() {
    is_killed_ = true;
    host_.Crash(process_);
  }

 private:
  void Supervise() {
    if (is_killed_) return;
    if (process_ == nullptr) {
      process_ =
          std::make_unique<Process>(context_, host_, id_, random_.Fork(std::to_string(++starts_)));
    } else if (process_->has_ended() || (!context_.is_calm && random_.Chance(0.08))) {
      context_.coverage.Count("transactional clients restarted");
      host_.Crash(process_);
    }
    context_.cluster.scheduler().After(Duration::Milliseconds(random_.Between(100, 3'000)),
                                       [this] { Supervise(); });
  }

  TransactionContext& context_;
  Random random_;
  ClientHost host_;
  const std::string id_;
  std::unique_ptr<Process> process_;
  int starts_ = 0;
  bool is_killed_ = false;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_CRASHING_CLIENT_H_
