#ifndef CONCLAVE_COMMON_NETWORK_RPC_SHARE_PAYLOADS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_SHARE_PAYLOADS_H_

#include "common/base/buffer/payload.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/share_methods.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave {

template <>
struct PayloadPathOf<v1::ShareSessionResponse> {
  static constexpr PayloadPath kPath{v1::ShareSessionResponse::kDeliveriesFieldNumber,
                                     v1::ShareDelivery::kBatchesFieldNumber};
};

namespace share_methods {

// A zero-copy variant of the ShareSession method. The wire format is unchanged.
using SessionResponse = WithPayloads<v1::ShareSessionResponse>;
inline constexpr Method<v1::ShareSessionRequest, SessionResponse> kShareSessionWithPayloads{
    kShareSession.name};

}  // namespace share_methods

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_SHARE_PAYLOADS_H_
