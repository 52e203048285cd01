#include "common/security/clients/client_listing.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "common/base/bytes/utf8.h"

namespace conclave::security {
namespace {

using TopicsByName = std::map<std::string, ClientActivity::TopicBytes>;

v1::ClientUsage ToUsage(const ClientCounts& counts, double seconds) {
  const auto scaled = [seconds](int64_t count) { return static_cast<double>(count) / seconds; };
  v1::ClientUsage usage;
  usage.set_load(scaled(counts.Load()));
  usage.set_requests(scaled(counts.requests));
  usage.set_errors(scaled(counts.errors));
  usage.set_throttled(scaled(counts.throttled));
  usage.set_produced_bytes(scaled(counts.produced_bytes));
  usage.set_fetched_bytes(scaled(counts.fetched_bytes));
  usage.set_produced_batches(scaled(counts.produced_batches));
  usage.set_produced_records(scaled(counts.produced_records));
  usage.set_empty_fetches(scaled(counts.empty_fetches));
  usage.set_new_producers(scaled(counts.new_producers));
  usage.set_new_connections(scaled(counts.new_connections));
  return usage;
}

// A client may use a topic both by its name and by its id.
TopicsByName VisibleTopics(const ClientActivity& activity, const VisibleTopicName& name_of) {
  TopicsByName topics;
  for (const ClientActivity::Topic& topic : activity.topics()) {
    const std::string name = name_of(topic);
    if (name.empty()) continue;
    topics[name].produced += topic.current.produced + topic.previous.produced;
    topics[name].fetched += topic.current.fetched + topic.previous.fetched;
  }
  return topics;
}

v1::ClientDescription DescribeClient(const ClientKey& key, const ClientActivity& activity,
                                     const TopicsByName& topics, MonotonicTime now) {
  v1::ClientDescription client;
  // A long name may have been cut within a character.
  client.set_user(ToValidUtf8(key.user));
  client.set_client_id(ToValidUtf8(key.client_id));
  client.set_address(ToValidUtf8(key.address));
  client.set_library(key.library);
  if (!key.is_remainder) client.set_protocol(key.is_kafka ? "kafka" : "grpc");
  client.set_is_remainder(key.is_remainder);
  const double seconds = ClientActivity::WindowAt(now).seconds();
  *client.mutable_per_second() = ToUsage(activity.Recent(), seconds);
  *client.mutable_total() = ToUsage(activity.total(), 1);
  client.set_idle_seconds(std::max((now - activity.last_active()).seconds(), 0.0));
  for (const auto& [name, bytes] : topics) {
    v1::ClientTopic& topic = *client.add_topics();
    topic.set_name(name);
    topic.set_produced_bytes_per_second(static_cast<double>(bytes.produced) / seconds);
    topic.set_fetched_bytes_per_second(static_cast<double>(bytes.fetched) / seconds);
  }
  return client;
}

}  // namespace

v1::ListClientsResponse ListClients(ClientTable& table, const v1::ListClientsRequest& request,
                                    MonotonicTime now, const VisibleTopicName& name_of) {
  const ClientTable::Clients clients = table.Snapshot(now);
  std::vector<std::pair<int64_t, const ClientTable::Clients::value_type*>> ranked;
  for (const auto& entry : clients) {
    const auto& [key, activity] = entry;
    if (!request.user().empty() && key.user != request.user()) continue;
    if (!request.client_id().empty() && key.client_id != request.client_id()) continue;
    if (!request.topic().empty() && !VisibleTopics(activity, name_of).contains(request.topic()))
      continue;
    ranked.emplace_back(activity.Recent().Load(), &entry);
  }
  std::ranges::stable_sort(ranked, [](const auto& a, const auto& b) { return a.first > b.first; });
  v1::ListClientsResponse response;
  for (const auto& [load, entry] : ranked) {
    if (response.clients_size() == kMaxListedClients) break;
    *response.add_clients() =
        DescribeClient(entry->first, entry->second, VisibleTopics(entry->second, name_of), now);
  }
  response.set_omitted_clients(static_cast<int>(ranked.size()) - response.clients_size());
  return response;
}

}  // namespace conclave::security
