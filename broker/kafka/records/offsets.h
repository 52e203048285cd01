#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/delete_records.h"
#include "common/data/kafka/messages/list_offsets.h"
#include "common/data/kafka/messages/offset_for_leader_epoch.h"

namespace conclave::kafka {

// The requests about the offsets of partitions that this broker leads.
Future<ListOffsetsResponse> HandleListOffsets(ListOffsetsRequest request, KafkaExchange& exchange);
Future<OffsetForLeaderEpochResponse> HandleOffsetForLeaderEpoch(OffsetForLeaderEpochRequest request,
                                                                KafkaExchange& exchange);
Future<DeleteRecordsResponse> HandleDeleteRecords(DeleteRecordsRequest request,
                                                  KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_
