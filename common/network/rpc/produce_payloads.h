#ifndef CONCLAVE_COMMON_NETWORK_RPC_PRODUCE_PAYLOADS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_PRODUCE_PAYLOADS_H_

#include "common/base/buffer/payload.h"
#include "common/network/rpc/produce_methods.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {

template <>
struct PayloadPathOf<v1::ProduceRequest> {
  static constexpr PayloadPath kPath{v1::ProduceRequest::kPartitionsFieldNumber,
                                     v1::ProducePartition::kBatchFieldNumber};
};

}  // namespace conclave

// Zero-copy variants of the ProduceService methods. The wire format is unchanged.
namespace conclave::produce_methods {

using ProduceRequest = WithPayloads<v1::ProduceRequest>;

inline constexpr Method<ProduceRequest, v1::ProduceResponse> kProduceWithPayloads{kProduce.name};
inline constexpr Method<ProduceRequest, v1::ProduceResponse> kProduceStreamWithPayloads{
    kProduceStream.name};

}  // namespace conclave::produce_methods

#endif  // CONCLAVE_COMMON_NETWORK_RPC_PRODUCE_PAYLOADS_H_
