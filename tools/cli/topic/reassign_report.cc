#include "tools/cli/topic/reassign_report.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/table_text.h"

namespace conclave::tools {
namespace {

std::string BrokersText(const google::protobuf::RepeatedField<int32_t>& brokers) {
  return brokers.empty() ? "-" : absl::StrJoin(brokers, ",");
}

Json BrokersJson(const google::protobuf::RepeatedField<int32_t>& brokers) {
  Json json = Json::Array();
  for (const int32_t broker : brokers) json.Add(broker);
  return json;
}

}  // namespace

void ReassignReport::Add(const std::string& topic, const v1::ReassignPartitionsResponse& response) {
  for (const v1::PartitionReassignment& partition : response.partitions()) {
    partitions_.emplace_back(topic, partition);
  }
}

Json ReassignReport::ToJson() const {
  Json all = Json::Array();
  for (const auto& [topic, partition] : partitions_) {
    Json json = {{"topic", topic},
                 {"partition", partition.partition()},
                 {"replicas", BrokersJson(partition.brokers())},
                 {"adding", BrokersJson(partition.adding())},
                 {"removing", BrokersJson(partition.removing())},
                 {"done", partition.done()}};
    if (partition.has_directory()) {
      json.Set("directory", {{"broker_id", partition.directory().broker_id()},
                             {"path", partition.directory().path()}});
    }
    all.Add(json);
  }
  return {{"partitions", all}};
}

std::string ReassignReport::Table() const {
  // The response lists all selected partitions, also those that were never placed by hand.
  if (arguments_.automatic) return "";
  std::vector<std::string> headings = {"TOPIC", "PARTITION", "REPLICAS", "ADDING", "REMOVING"};
  std::vector<std::vector<std::string>> rows;
  bool has_directory = false;
  for (const auto& [topic, partition] : partitions_) {
    rows.push_back({topic, std::to_string(partition.partition()), BrokersText(partition.brokers()),
                    BrokersText(partition.adding()), BrokersText(partition.removing())});
    if (!partition.has_directory()) continue;
    has_directory = true;
    rows.back().push_back(
        absl::StrCat(partition.directory().broker_id(), ":", partition.directory().path()));
  }
  if (has_directory) headings.push_back("NEW DIRECTORY");
  return rows.empty() ? "" : TableText(headings, rows);
}

std::vector<std::string> ReassignReport::Hints() const {
  if (arguments_.validate_only) return {"the request is valid. Nothing was changed"};
  std::vector<std::string> hints;
  if (std::string effect = Effect(); !effect.empty()) hints.push_back(std::move(effect));
  if (!arguments_.without.empty()) {
    hints.push_back(
        absl::StrCat("the balancer may move replicas back. To empty and remove a broker, "
                     "use 'conclave broker decommission ",
                     arguments_.without.front(), "'"));
  }
  if (!arguments_.to.empty() || arguments_.directory) {
    hints.push_back(
        "the balancer moves partitions that were placed by hand only for a repair or a "
        "decommission; --automatic ends that");
  }
  return hints;
}

std::string ReassignReport::Effect() const {
  if (arguments_.automatic)
    return "no selected partition counts as placed by hand now, so the balancer may move them";
  if (arguments_.cancel && partitions_.empty())
    return "no selected partition is moving, so nothing was cancelled";
  if (arguments_.cancel) {
    return absl::StrCat("cancelled ", CountText(std::ssize(partitions_), "move"),
                        ". The balancer may start its own moves again, unless you run 'conclave "
                        "balance pause'");
  }
  const auto moving =
      std::ranges::count_if(partitions_, [](const auto& each) { return !each.second.done(); });
  if (moving > 0) {
    return absl::StrCat("the move of ", CountText(moving, "partition"),
                        " has started. It ends when all new replicas are in sync; 'conclave "
                        "balance status' shows the progress");
  }
  if (arguments_.ChoosesBrokers()) return "";
  return arguments_.directory
             ? "nothing moves, because the broker has no selected replica in another directory"
             : "no selected partition is moving, so --throttle has no effect";
}

}  // namespace conclave::tools
