#include "common/node/main/node_inspection.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/process/server_log.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/feature/release.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave {

NodeInspection::NodeInspection(const NodeName& name, const Settings& settings, Executor& executor,
                               MethodTable& table)
    : name_(name), settings_(settings), clock_(executor.clock()), started_at_(clock_.Now()) {
  table.Unary(
      admin_methods::kInspectNode, executor,
      [this](const v1::InspectNodeRequest& request, const RequestContext&,
             Responder<v1::InspectNodeResponse> respond) { Inspect(request, std::move(respond)); });
}

void NodeInspection::Inspect(const v1::InspectNodeRequest& request,
                             Responder<v1::InspectNodeResponse> respond) const {
  v1::InspectNodeResponse response;
  response.set_name(absl::StrCat(RoleName(name_.role), " ", name_.id));
  if (!request.cluster_id().empty() && request.cluster_id() != name_.cluster_id.ToBytes()) {
    return respond(MakeError(v1::INCONSISTENT_CLUSTER_ID, response.name(), " belongs to cluster ",
                             name_.cluster_id.ToString(),
                             ", but the request is for another cluster"));
  }
  response.set_version(ThisRelease().version);
  response.set_uptime_ms((clock_.Now() - started_at_).milliseconds());
  *response.mutable_settings() = ListSettings(settings_);
  if (request.with_log()) response.set_log(RecentServerLog());
  if (!request.with_metrics()) return respond(std::move(response));
  const Monitoring* monitoring = monitoring_;
  if (monitoring == nullptr)
    return respond(MakeError(v1::NOT_READY, "the node is starting; try again"));
  monitoring->CollectMetrics([response, respond](std::string metrics) mutable {
    response.set_metrics(std::move(metrics));
    respond(std::move(response));
  });
}

}  // namespace conclave
