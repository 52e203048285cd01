#ifndef CONCLAVE_COMMON_NODE_MAIN_NODE_INSPECTION_H_
#define CONCLAVE_COMMON_NODE_MAIN_NODE_INSPECTION_H_

#include <atomic>

#include "common/base/executor/executor.h"
#include "common/base/types/node_name.h"
#include "common/data/config/setting.h"
#include "common/network/rpc/server.h"
#include "common/node/monitoring/monitoring.h"
#include "conclave/v1/health.pb.h"

namespace conclave {

// Serves InspectNode for a broker or a controller process. Thread-safe. All references must outlive
// this object. Destroy it after all executors have stopped.
class NodeInspection {
 public:
  // Adds the InspectNode method to `table`. It runs on `executor`.
  NodeInspection(const NodeName& name, const Settings& settings, Executor& executor,
                 MethodTable& table);

  // Sets the source of the node's metrics. Until then, requests for metrics get NOT_READY.
  void SetMonitoring(const Monitoring& monitoring) { monitoring_ = &monitoring; }

 private:
  void Inspect(const v1::InspectNodeRequest& request,
               Responder<v1::InspectNodeResponse> respond) const;

  const NodeName name_;
  const Settings& settings_;
  const Clock& clock_;
  const MonotonicTime started_at_;
  std::atomic<const Monitoring*> monitoring_ = nullptr;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_MAIN_NODE_INSPECTION_H_
