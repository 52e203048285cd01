#ifndef CONCLAVE_BROKER_KAFKA_SHARES_SHARE_FETCH_H_
#define CONCLAVE_BROKER_KAFKA_SHARES_SHARE_FETCH_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/share_acknowledge.h"
#include "common/data/kafka/messages/share_fetch.h"

namespace conclave::kafka {

// The requests with which the member of a share group gets and acknowledges records (KIP-932).
Future<ShareFetchResponse> HandleShareFetch(ShareFetchRequest request, Exchange& exchange);
Future<ShareAcknowledgeResponse> HandleShareAcknowledge(ShareAcknowledgeRequest request,
                                                        Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SHARES_SHARE_FETCH_H_
