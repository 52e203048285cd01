#include "broker/partition/replica/remembered_producers.h"

#include <cstdint>
#include <utility>

namespace conclave::broker {

v1::RememberedProducers ProducersToProto(const log::ProducerState::Producers& producers) {
  v1::RememberedProducers proto;
  for (const auto& [id, producer] : producers) {
    v1::RememberedProducer* one = proto.add_producers();
    one->set_id(id.value());
    one->set_forgot(producer.forgot);
    if (producer.marker) {
      one->mutable_marker()->set_epoch(producer.marker->epoch.value());
      one->mutable_marker()->set_transaction_number(producer.marker->number);
      one->mutable_marker()->set_offset(producer.marker->offset.value());
    }
    for (const log::RememberedBatch& batch : producer.batches) {
      v1::RememberedBatch* remembered = one->add_batches();
      remembered->set_epoch(batch.epoch.value());
      remembered->set_first_sequence(batch.first_sequence);
      remembered->set_last_sequence(batch.last_sequence);
      remembered->set_first_offset(batch.first_offset.value());
      remembered->set_last_offset(batch.last_offset.value());
    }
  }
  return proto;
}

log::ProducerState::Producers ProducersFromProto(const v1::RememberedProducers& proto) {
  log::ProducerState::Producers producers;
  for (const v1::RememberedProducer& one : proto.producers()) {
    log::ProducerState::Producer producer;
    producer.forgot = one.forgot();
    for (const v1::RememberedBatch& batch : one.batches()) {
      producer.batches.push_back({ProducerEpoch(static_cast<int16_t>(batch.epoch())),
                                  batch.first_sequence(), batch.last_sequence(),
                                  Offset(batch.first_offset()), Offset(batch.last_offset())});
    }
    if (one.has_marker()) {
      producer.marker = {ProducerEpoch(static_cast<int16_t>(one.marker().epoch())),
                         one.marker().transaction_number(), Offset(one.marker().offset())};
    }
    if (!producer.batches.empty() || producer.marker)
      producers[ProducerId(one.id())] = std::move(producer);
  }
  return producers;
}

}  // namespace conclave::broker
