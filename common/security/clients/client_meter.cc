#include "common/security/clients/client_meter.h"

#include <algorithm>
#include <typeinfo>

#include "common/data/record/batch_header.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/produce.pb.h"
#include "conclave/v1/share_session.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::security {
namespace {

using google::protobuf::Message;

// This is faster than a dynamic_cast, which searches the base classes.
template <class Type>
const Type* MessageAs(const Message& message) {
  return typeid(message) == typeid(Type) ? static_cast<const Type*>(&message) : nullptr;
}

// Returns the size of the records of a partition, which has a payload or single records.
template <class Partition>
int64_t RecordBytes(const Partition& partition, std::span<const Buffer> payloads, size_t index) {
  size_t bytes = index < payloads.size() ? payloads[index].size() : 0;
  for (const v1::Record& record : partition.records())
    bytes += std::max<size_t>(record.key().size() + record.value().size(), 1);
  return static_cast<int64_t>(bytes);
}

template <class Response>
bool HasFailedPartition(const Response& response) {
  return std::ranges::any_of(response.partitions(), [](const auto& partition) {
    return partition.error().code() != v1::NONE;
  });
}

void AddProduced(const v1::ProduceRequest& request, std::span<const Buffer> payloads,
                 ClientCounts counts, ClientActivity& activity) {
  size_t index = 0;
  for (const v1::ProducePartition& partition : request.partitions()) {
    const int64_t bytes = RecordBytes(partition, payloads, index);
    counts.produced_bytes += bytes;
    ++counts.produced_batches;
    counts.produced_records += partition.records_size();
    // The batch is not validated yet. Its count can be any number.
    const auto header =
        index < payloads.size() ? ParseBatchHeader(payloads[index], 0) : std::nullopt;
    if (header) counts.produced_records += std::clamp(header->count, 0, 1 << 24);
    activity.AddTopic(partition.topic(), partition.topic_id(), {.produced = bytes});
    ++index;
  }
  activity.Add(counts);
}

void AddFetched(const v1::FetchResponse& response, std::span<const Buffer> payloads,
                ClientCounts counts, ClientActivity& activity) {
  size_t index = 0;
  for (const v1::FetchPartitionResult& partition : response.partitions()) {
    const int64_t bytes = RecordBytes(partition, payloads, index++);
    counts.fetched_bytes += bytes;
    if (bytes > 0) activity.AddTopic(partition.topic(), partition.topic_id(), {.fetched = bytes});
  }
  counts.empty_fetches = counts.fetched_bytes == 0 ? 1 : 0;
  activity.Add(counts);
}

void AddDelivered(const v1::ShareSessionResponse& response, std::span<const Buffer> payloads,
                  ClientActivity& activity) {
  size_t index = 0;
  for (const v1::ShareDelivery& delivery : response.deliveries()) {
    const int64_t bytes = RecordBytes(delivery, payloads, index++);
    if (bytes == 0) continue;
    activity.AddTopic("", delivery.topic_id(), {.fetched = bytes});
    activity.Add({.fetched_bytes = bytes});
  }
}

bool StartsProducer(const Message& request) {
  const auto* init = MessageAs<v1::InitProducerIdRequest>(request);
  return init != nullptr ? !init->has_producer_id()
                         : MessageAs<v1::InitTransactionsRequest>(request) != nullptr;
}

}  // namespace

void ClientMeter::CountRequest(const Message& request, std::span<const Buffer> payloads) const {
  ClientCounts counts{.requests = key_.is_kafka ? 0 : 1};
  if (const auto* produce = MessageAs<v1::ProduceRequest>(request)) {
    return table_.Update(key_, clock_.Now(), [&](ClientActivity& activity) {
      AddProduced(*produce, payloads, counts, activity);
    });
  }
  if (StartsProducer(request)) counts.new_producers = 1;
  if (counts.requests + counts.new_producers > 0) Count(counts);
}

void ClientMeter::CountResponse(const Message& response, std::span<const Buffer> payloads) const {
  if (const auto* produce = MessageAs<v1::ProduceResponse>(response)) {
    if (HasFailedPartition(*produce)) CountFailure();
  } else if (const auto* fetch = MessageAs<v1::FetchResponse>(response)) {
    const ClientCounts counts{.errors = !key_.is_kafka && HasFailedPartition(*fetch) ? 1 : 0};
    table_.Update(key_, clock_.Now(), [&](ClientActivity& activity) {
      AddFetched(*fetch, payloads, counts, activity);
    });
  } else if (const auto* share = MessageAs<v1::ShareSessionResponse>(response);
             share != nullptr && !share->deliveries().empty()) {
    table_.Update(key_, clock_.Now(),
                  [&](ClientActivity& activity) { AddDelivered(*share, payloads, activity); });
  }
}

void ClientMeter::CountFailure() const {
  if (!key_.is_kafka) Count({.errors = 1});
}

void ClientMeter::Count(const ClientCounts& counts) const {
  table_.Update(key_, clock_.Now(), [&](ClientActivity& activity) { activity.Add(counts); });
}

}  // namespace conclave::security
