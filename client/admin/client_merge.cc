#include "client/admin/client_merge.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "client/admin/client_waste.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

using ClientIdentity = std::tuple<std::string, std::string, std::string, std::string, std::string>;

void AddUsage(const v1::ClientUsage& usage, v1::ClientUsage& sum) {
  const auto& values = *v1::ClientUsage::GetReflection();
  for (int i = 0; i < v1::ClientUsage::descriptor()->field_count(); ++i) {
    const auto* field = v1::ClientUsage::descriptor()->field(i);
    values.SetDouble(&sum, field, values.GetDouble(sum, field) + values.GetDouble(usage, field));
  }
}

void AddClientTopic(const v1::ClientTopic& topic, v1::ClientDescription& client) {
  for (v1::ClientTopic& sum : *client.mutable_topics()) {
    if (sum.name() != topic.name()) continue;
    sum.set_produced_bytes_per_second(sum.produced_bytes_per_second() +
                                      topic.produced_bytes_per_second());
    sum.set_fetched_bytes_per_second(sum.fetched_bytes_per_second() +
                                     topic.fetched_bytes_per_second());
    return;
  }
  *client.add_topics() = topic;
}

void AddClient(const v1::ClientDescription& client, v1::ClientDescription& sum) {
  AddUsage(client.per_second(), *sum.mutable_per_second());
  AddUsage(client.total(), *sum.mutable_total());
  sum.set_idle_seconds(std::min(sum.idle_seconds(), client.idle_seconds()));
  for (const v1::ClientTopic& topic : client.topics()) AddClientTopic(topic, sum);
}

void SortTopics(v1::ClientDescription& client) {
  std::stable_sort(client.mutable_topics()->pointer_begin(), client.mutable_topics()->pointer_end(),
                   [](const v1::ClientTopic* a, const v1::ClientTopic* b) {
                     return a->produced_bytes_per_second() + a->fetched_bytes_per_second() >
                            b->produced_bytes_per_second() + b->fetched_bytes_per_second();
                   });
}

void SortByLoad(v1::ListClientsResponse& response) {
  std::stable_sort(response.mutable_clients()->pointer_begin(),
                   response.mutable_clients()->pointer_end(),
                   [](const v1::ClientDescription* a, const v1::ClientDescription* b) {
                     return std::pair(a->per_second().load(), a->total().load()) >
                            std::pair(b->per_second().load(), b->total().load());
                   });
}

}  // namespace

absl::StatusOr<v1::ListClientsResponse> MergeClients(const ClientsByBroker& answers) {
  v1::ListClientsResponse merged;
  std::map<ClientIdentity, v1::ClientDescription> clients;
  for (const auto& [broker, answer] : answers) {
    if (!answer.ok()) {
      v1::BrokerFailure& failure = *merged.add_failed_brokers();
      failure.set_broker_id(broker.value());
      *failure.mutable_error() = ErrorFromStatus(answer.status());
      continue;
    }
    // The brokers omit mostly the same clients, so a sum would count them several times.
    merged.set_omitted_clients(std::max(merged.omitted_clients(), answer->omitted_clients()));
    for (const v1::ClientDescription& client : answer->clients()) {
      const auto [sum, is_new] =
          clients.try_emplace({client.user(), client.client_id(), client.address(),
                               client.library(), client.protocol()},
                              client);
      if (!is_new) AddClient(client, sum->second);
      sum->second.add_brokers(broker.value());
    }
  }
  if (!answers.empty() && merged.failed_brokers_size() == std::ssize(answers))
    return answers.begin()->second.status();
  for (auto& [identity, client] : clients) {
    SortTopics(client);
    for (v1::ClientWaste& waste : FindWaste(client)) *client.add_waste() = std::move(waste);
    *merged.add_clients() = std::move(client);
  }
  SortByLoad(merged);
  return merged;
}

}  // namespace conclave::client
