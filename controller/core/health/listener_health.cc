#include "controller/core/health/listener_health.h"

#include <map>
#include <string>

#include "absl/strings/str_cat.h"

namespace conclave::controller {

std::vector<v1::HealthFinding> FindListenerProblems(const MetadataImage& image) {
  std::map<std::string, const Broker*> first_with;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced) continue;
    for (const auto& [name, listener] : broker.listeners) first_with.emplace(name, &broker);
  }
  std::vector<v1::HealthFinding> findings;
  for (const auto& [id, broker] : image.brokers()) {
    for (const auto& [name, model] : first_with) {
      const auto own = broker.listeners.find(name);
      const bool has_it = own != broker.listeners.end();
      if (broker.fenced || (has_it && own->second.protocol == model->listeners.at(name).protocol)) {
        continue;
      }
      v1::HealthFinding& finding = findings.emplace_back();
      finding.set_problem(v1::HEALTH_PROBLEM_LISTENER_MISSING);
      finding.set_broker_id(id.value());
      finding.set_lasts(true);
      finding.set_what(absl::StrCat("the clients of the listener \"", name, "\" cannot use broker ",
                                    id.value(), " and the partitions that it leads"));
      finding.set_cause(
          absl::StrCat("broker ", model->id.value(), " has this listener, but broker ", id.value(),
                       has_it ? " has it with another protocol" : " has none with this name"));
      finding.set_next_step(
          "Give all brokers the same names and protocols in kafka.listener and listeners, and "
          "restart those that you have changed");
    }
  }
  return findings;
}

}  // namespace conclave::controller
