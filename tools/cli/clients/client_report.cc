#include "tools/cli/clients/client_report.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/base/table_text.h"

namespace conclave::tools {
namespace {

using Client = v1::ClientDescription;
using Measure = double (v1::ClientUsage::*)() const;

constexpr std::pair<const char*, Measure> kOrders[] = {
    {"load", &v1::ClientUsage::load},
    {"produced", &v1::ClientUsage::produced_bytes},
    {"fetched", &v1::ClientUsage::fetched_bytes},
    {"requests", &v1::ClientUsage::requests},
    {"errors", &v1::ClientUsage::errors},
    {"throttled", &v1::ClientUsage::throttled}};

double SumOfRates(const v1::ListClientsResponse& response, Measure measure) {
  double sum = 0;
  for (const Client& client : response.clients()) sum += (client.per_second().*measure)();
  return sum;
}

std::string RateText(double rate) {
  if (rate <= 0) return "-";
  return rate < 10 ? absl::StrCat(std::max(std::round(rate * 10), 1.0) / 10)
                   : absl::StrCat(std::llround(rate));
}

std::string ByteRateText(double rate) {
  return rate > 0 ? SizeText(static_cast<uint64_t>(std::ceil(rate))) : "-";
}

// One client with a long name must not make the table unreadable. The end of a name is kept,
// because it usually has the number of the instance.
std::string NameCell(const std::string& name, size_t most_bytes) {
  if (name.size() <= most_bytes) return name.empty() ? "-" : name;
  const auto start_of_character = [&name](size_t at) {
    while (at > 0 && (static_cast<unsigned char>(name[at]) & 0xC0) == 0x80) --at;
    return at;
  };
  const size_t half = most_bytes / 2 - 1;
  return name.substr(0, start_of_character(half)) + ".." +
         name.substr(start_of_character(name.size() - half));
}

std::string IdOf(const Client& client) {
  return client.is_remainder() ? "(other clients)" : client.client_id();
}

std::string TopicsCell(const Client& client, size_t most_bytes) {
  if (client.topics().empty()) return "-";
  const std::string first = NameCell(client.topics(0).name(), most_bytes);
  return client.topics_size() == 1 ? first : absl::StrCat(first, " +", client.topics_size() - 1);
}

std::vector<std::string> RowOf(const Client& client, double all_load, bool is_narrow) {
  const size_t width = is_narrow ? 28 : 64;
  const v1::ClientUsage& rate = client.per_second();
  std::vector<std::string> row = {
      absl::StrCat(all_load > 0 ? std::llround(100 * rate.load() / all_load) : 0, "%"),
      NameCell(client.user(), width),
      NameCell(IdOf(client), width),
      NameCell(client.address(), 64),
      NameCell(client.library(), width),
      ByteRateText(rate.produced_bytes()),
      ByteRateText(rate.fetched_bytes()),
      RateText(rate.requests()),
      RateText(rate.errors()),
      RateText(rate.throttled()),
      TopicsCell(client, width)};
  if (!is_narrow) row.push_back(absl::StrCat(std::llround(client.idle_seconds()), " s"));
  return row;
}

Json UsageJson(const v1::ClientUsage& usage, bool is_total) {
  Json json = Json::Object();
  for (int i = 0; i < v1::ClientUsage::descriptor()->field_count(); ++i) {
    const auto* field = v1::ClientUsage::descriptor()->field(i);
    const double value = v1::ClientUsage::GetReflection()->GetDouble(usage, field);
    json.Set(field->name(), is_total ? Json(std::llround(value)) : Json(value));
  }
  return json;
}

Json ClientJson(const Client& client) {
  Json topics = Json::Array();
  for (const v1::ClientTopic& topic : client.topics()) {
    topics.Add({{"name", topic.name()},
                {"produced_bytes_per_second", topic.produced_bytes_per_second()},
                {"fetched_bytes_per_second", topic.fetched_bytes_per_second()}});
  }
  Json brokers = Json::Array();
  for (const int32_t broker : client.brokers()) brokers.Add(broker);
  Json waste = Json::Array();
  for (const v1::ClientWaste& each : client.waste())
    waste.Add({{"kind", each.kind()}, {"advice", each.advice()}});
  return {{"user", client.user()},
          {"client_id", client.client_id()},
          {"address", client.address()},
          {"library", client.library()},
          {"protocol", client.protocol()},
          {"is_remainder", client.is_remainder()},
          {"per_second", UsageJson(client.per_second(), /*is_total=*/false)},
          {"total", UsageJson(client.total(), /*is_total=*/true)},
          {"idle_seconds", client.idle_seconds()},
          {"topics", topics},
          {"brokers", brokers},
          {"waste", waste}};
}

std::string LabelOf(const Client& client) {
  std::string label = client.client_id().empty() && !client.is_remainder()
                          ? "A client without an id"
                          : NameCell(IdOf(client), 64);
  if (!client.user().empty()) absl::StrAppend(&label, " of ", NameCell(client.user(), 64));
  if (!client.address().empty()) absl::StrAppend(&label, " at ", client.address());
  return label;
}

}  // namespace

std::vector<std::string> ClientReport::SortNames() {
  std::vector<std::string> names;
  for (const auto& order : kOrders) names.emplace_back(order.first);
  return names;
}

ClientReport::ClientReport(v1::ListClientsResponse response, const std::string& sort, size_t limit)
    : response_(std::move(response)),
      shown_(std::min(limit, static_cast<size_t>(response_.clients_size()))) {
  for (const auto& order : kOrders) {
    if (sort != order.first) continue;
    std::stable_sort(response_.mutable_clients()->pointer_begin(),
                     response_.mutable_clients()->pointer_end(),
                     [measure = order.second](const Client* a, const Client* b) {
                       return (a->per_second().*measure)() > (b->per_second().*measure)();
                     });
  }
}

size_t ClientReport::Omitted() const {
  return static_cast<size_t>(response_.clients_size()) - shown_ +
         static_cast<size_t>(std::max(response_.omitted_clients(), 0));
}

std::string ClientReport::Summary() const {
  const auto sum = [this](Measure measure) { return std::llround(SumOfRates(response_, measure)); };
  return absl::StrCat(
      "Clients: ", shown_ + Omitted(),
      "   Produced: ", SizeText(static_cast<uint64_t>(sum(&v1::ClientUsage::produced_bytes))),
      "/s   Fetched: ", SizeText(static_cast<uint64_t>(sum(&v1::ClientUsage::fetched_bytes))),
      "/s   Requests: ", sum(&v1::ClientUsage::requests),
      "/s   Errors: ", sum(&v1::ClientUsage::errors), "/s\n");
}

std::string ClientReport::Table(bool is_narrow) const {
  std::vector<std::string> headings = {"LOAD",     "USER",        "CLIENT ID", "ADDRESS",
                                       "LIBRARY",  "PRODUCED/S",  "FETCHED/S", "REQ/S",
                                       "ERRORS/S", "THROTTLED/S", "TOPICS"};
  if (!is_narrow) headings.emplace_back("IDLE");
  const double all_load = SumOfRates(response_, &v1::ClientUsage::load);
  std::vector<std::vector<std::string>> rows;
  for (size_t i = 0; i < shown_; ++i)
    rows.push_back(RowOf(response_.clients(static_cast<int>(i)), all_load, is_narrow));
  return TableText(headings, rows);
}

std::string ClientReport::Notes(size_t most_clients) const {
  std::string text;
  if (Omitted() > 0) {
    absl::StrAppend(&text, "Further clients that are not shown: ", Omitted(),
                    ". Use --limit, --user, --client-id or --topic.\n");
  }
  size_t noted = 0;
  for (const Client& client : response_.clients()) {
    if (client.waste().empty() || noted++ >= most_clients) continue;
    for (const v1::ClientWaste& waste : client.waste())
      absl::StrAppend(&text, Printable(LabelOf(client)), ": ", waste.advice(), "\n");
  }
  return text;
}

std::string ClientReport::Failures() const {
  std::string text;
  for (const v1::BrokerFailure& failure : response_.failed_brokers()) {
    absl::StrAppend(&text, "The clients of broker ", failure.broker_id(),
                    " are missing: ", Printable(failure.error().message()), "\n");
  }
  return text;
}

Json ClientReport::ToJson() const {
  Json clients = Json::Array();
  for (size_t i = 0; i < shown_; ++i)
    clients.Add(ClientJson(response_.clients(static_cast<int>(i))));
  Json failures = Json::Array();
  for (const v1::BrokerFailure& failure : response_.failed_brokers())
    failures.Add({{"broker", failure.broker_id()}, {"error", failure.error().message()}});
  return {{"clients", clients}, {"omitted_clients", Omitted()}, {"failed_brokers", failures}};
}

}  // namespace conclave::tools
