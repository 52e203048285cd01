#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/delete_records.h"
#include "common/data/kafka/messages/list_offsets.h"
#include "common/data/kafka/messages/offset_for_leader_epoch.h"

namespace conclave::kafka {

// The requests about the offsets of partitions that this broker leads.
Future<ListOffsetsResponse> HandleListOffsets(ListOffsetsRequest request, Exchange& exchange);
Future<OffsetForLeaderEpochResponse> HandleOffsetForLeaderEpoch(OffsetForLeaderEpochRequest request,
                                                                Exchange& exchange);
Future<DeleteRecordsResponse> HandleDeleteRecords(DeleteRecordsRequest request, Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_OFFSETS_H_
