#include "broker/log/derived/producer_json.h"

#include <cstdint>
#include <utility>

namespace conclave::log {

nlohmann::json ProducersToJson(const ProducerState::Producers& producers) {
  nlohmann::json entries = nlohmann::json::array();
  for (const auto& [id, producer] : producers) {
    nlohmann::json batches = nlohmann::json::array();
    for (const RememberedBatch& batch : producer.batches) {
      batches.push_back({batch.epoch.value(), batch.first_sequence, batch.last_sequence,
                         batch.first_offset.value(), batch.last_offset.value()});
    }
    entries.push_back(
        {{"id", id.value()}, {"forgot", producer.forgot}, {"batches", std::move(batches)}});
    if (const auto& marker = producer.marker) {
      entries.back()["marker"] = {marker->epoch.value(), marker->number, marker->offset.value()};
    }
  }
  return entries;
}

ProducerState::Producers ProducersFromJson(const nlohmann::json& array) {
  ProducerState::Producers producers;
  for (const auto& entry : array) {
    ProducerState::Producer producer;
    producer.forgot = entry.at("forgot").get<bool>();
    for (const auto& batch : entry.at("batches")) {
      producer.batches.push_back({ProducerEpoch(batch.at(0).get<int16_t>()),
                                  batch.at(1).get<int32_t>(), batch.at(2).get<int32_t>(),
                                  Offset(batch.at(3).get<int64_t>()),
                                  Offset(batch.at(4).get<int64_t>())});
    }
    if (const auto marker = entry.find("marker"); marker != entry.end()) {
      producer.marker = {ProducerEpoch(marker->at(0).get<int16_t>()), marker->at(1).get<int32_t>(),
                         Offset(marker->at(2).get<int64_t>())};
    }
    if (producer.batches.empty() && !producer.marker) continue;
    producers[ProducerId(entry.at("id").get<int64_t>())] = std::move(producer);
  }
  return producers;
}

nlohmann::json TransactionsToJson(const TransactionIndex& index) {
  nlohmann::json open = nlohmann::json::array();
  for (const auto& [producer, each] : index.contents().open) {
    open.push_back({producer.value(), each.first_offset.value(), each.epoch.value()});
  }
  nlohmann::json aborted = nlohmann::json::array();
  for (const TransactionIndex::Aborted& each : index.contents().aborted) {
    aborted.push_back({each.producer.value(), each.first_offset.value(), each.marker.value(),
                       each.stable_after.value()});
  }
  nlohmann::json markers = nlohmann::json::array();
  for (const TransactionIndex::Marker& each : index.contents().markers) {
    markers.push_back({each.offset.value(), each.stable_before.value()});
  }
  return {
      {"open", std::move(open)}, {"aborted", std::move(aborted)}, {"markers", std::move(markers)}};
}

TransactionIndex TransactionsFromJson(const nlohmann::json& object) {
  const auto offset = [](const nlohmann::json& entry, size_t at) {
    return Offset(entry.at(at).get<int64_t>());
  };
  TransactionIndex::Contents contents;
  for (const auto& entry : object.at("open")) {
    contents.open[ProducerId(entry.at(0).get<int64_t>())] = {
        offset(entry, 1), ProducerEpoch(entry.at(2).get<int16_t>())};
  }
  for (const auto& entry : object.at("aborted")) {
    contents.aborted.push_back({ProducerId(entry.at(0).get<int64_t>()), offset(entry, 1),
                                offset(entry, 2), offset(entry, 3)});
  }
  for (const auto& entry : object.at("markers"))
    contents.markers.push_back({offset(entry, 0), offset(entry, 1)});
  return TransactionIndex(std::move(contents));
}

}  // namespace conclave::log
