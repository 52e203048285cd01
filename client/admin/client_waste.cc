#include "client/admin/client_waste.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "absl/strings/str_cat.h"

namespace conclave::client {
namespace {

// These rates are per second.
constexpr double kManyBatches = 50;
constexpr double kManyProducers = 1;
constexpr double kManyConnectionsPerBroker = 2;
constexpr double kManyEmptyFetchesPerBroker = 50;
constexpr double kManyErrors = 5;

constexpr double kTinyBatchBytes = 1024;
constexpr double kTinyBatchRecords = 4;
constexpr double kFewRecordsPerProducer = 100;

}  // namespace

std::vector<v1::ClientWaste> FindWaste(const v1::ClientDescription& client) {
  std::vector<v1::ClientWaste> found;
  const auto add = [&found](const char* kind, const auto&... advice) {
    found.emplace_back().set_kind(kind);
    found.back().set_advice(absl::StrCat(advice...));
  };
  const v1::ClientUsage& rate = client.per_second();
  const int brokers = std::max(client.brokers_size(), 1);
  const double batches = rate.produced_batches();
  if (client.is_remainder()) {
    add("many-identities",
        "The table of a broker is full, so this line is the sum of many small clients. Give all "
        "instances of an application the same client.id.");
  }
  if (batches >= kManyBatches && rate.produced_bytes() < batches * kTinyBatchBytes &&
      rate.produced_records() < batches * kTinyBatchRecords) {
    add("tiny-batches", "It sends ", std::llround(batches), " batches per second of about ",
        std::llround(rate.produced_bytes() / batches),
        " bytes. Raise linger.ms, and do not wait for each record before sending the next.");
  }
  if (rate.new_producers() >= kManyProducers &&
      rate.produced_records() < rate.new_producers() * kFewRecordsPerProducer) {
    add("short-lived-producers", "It starts producers at a rate of ",
        std::llround(rate.new_producers()),
        " per second, and each sends few records. Create one producer, and keep it.");
  }
  if (rate.new_connections() >= kManyConnectionsPerBroker * brokers) {
    add("short-lived-connections", "It opens ", std::llround(rate.new_connections()),
        " connections per second. Keep the client open, or check its log for errors.");
  }
  if (rate.empty_fetches() >= kManyEmptyFetchesPerBroker * brokers) {
    add("empty-fetches", "It gets ", std::llround(rate.empty_fetches()),
        " fetch responses per second without records. Raise fetch.max.wait.ms, and set "
        "fetch.min.bytes to at least 1.");
  }
  if (rate.errors() >= kManyErrors && rate.errors() * 2 >= rate.requests()) {
    add("failing-requests", "At least half of its requests fail, ", std::llround(rate.errors()),
        " per second. Check its log, its permissions and its topics.");
  }
  return found;
}

}  // namespace conclave::client
