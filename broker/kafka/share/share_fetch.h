#ifndef CONCLAVE_BROKER_KAFKA_SHARE_SHARE_FETCH_H_
#define CONCLAVE_BROKER_KAFKA_SHARE_SHARE_FETCH_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/share_acknowledge.h"
#include "common/data/kafka/messages/share_fetch.h"

namespace conclave::kafka {

// The requests with which the member of a share group gets and acknowledges records (KIP-932).
Future<ShareFetchResponse> HandleShareFetch(ShareFetchRequest request, KafkaExchange& exchange);
Future<ShareAcknowledgeResponse> HandleShareAcknowledge(ShareAcknowledgeRequest request,
                                                        KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SHARE_SHARE_FETCH_H_
