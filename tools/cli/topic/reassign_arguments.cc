#include "tools/cli/topic/reassign_arguments.h"

#include "absl/strings/numbers.h"

namespace conclave::tools {
namespace {

std::optional<v1::BrokerPath> ParseBrokerPath(const std::string& text) {
  const size_t colon = text.find(":/");
  int32_t broker = 0;
  if (colon == std::string::npos || !absl::SimpleAtoi(text.substr(0, colon), &broker) ||
      broker < 0) {
    return std::nullopt;
  }
  v1::BrokerPath directory;
  directory.set_broker_id(broker);
  directory.set_path(text.substr(colon + 1));
  return directory;
}

}  // namespace

std::string ReassignArguments::Problem() const {
  if (topics.empty() != all) return "name one or more topics, or use --all";
  const int actions = ChoosesBrokers() + directory.has_value() + cancel + automatic;
  if (actions == 0 && !throttle) {
    return "say how to place the replicas: use --replicas, --without or --to; or use --directory, "
           "--throttle, --cancel or --automatic";
  }
  if (actions > 1) {
    return "--directory, --cancel and --automatic each need a command of their own, without "
           "--replicas, --without and --to";
  }
  if (throttle && (cancel || automatic)) {
    return "--cancel and --automatic start no move, so leave out --throttle";
  }
  if (replicas > 0 && !to.empty() && static_cast<size_t>(replicas) != to.size()) {
    return "--to must name as many brokers as --replicas says";
  }
  if (directory && !ParseBrokerPath(*directory)) {
    return "--directory needs the id of a broker and an absolute path, such as 2:/mnt/disk2; "
           "'conclave broker describe ID' shows the paths";
  }
  return "";
}

v1::ReassignPartitionsRequest ReassignArguments::RequestFor(const std::string& topic,
                                                            int timeout_seconds) const {
  v1::ReassignPartitionsRequest request;
  request.set_topic(topic);
  for (const int32_t partition : partitions) request.add_partitions(partition);
  for (const int32_t broker : to) request.add_brokers(broker);
  for (const int32_t broker : without) request.add_without(broker);
  if (to.empty()) request.set_replication_factor(replicas);
  if (directory) *request.mutable_directory() = ParseBrokerPath(*directory).value();
  if (cancel) request.set_cancel(true);
  if (automatic) request.set_automatic(true);
  if (throttle) request.set_bytes_per_second(*throttle);
  request.set_validate_only(validate_only);
  request.set_timeout_ms(timeout_seconds * 1000);
  return request;
}

}  // namespace conclave::tools
