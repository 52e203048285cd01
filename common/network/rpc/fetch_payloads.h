#ifndef CONCLAVE_COMMON_NETWORK_RPC_FETCH_PAYLOADS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_FETCH_PAYLOADS_H_

#include "common/base/buffer/payload.h"
#include "common/network/rpc/fetch_methods.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave {

template <>
struct PayloadPathOf<v1::FetchResponse> {
  static constexpr PayloadPath kPath{v1::FetchResponse::kPartitionsFieldNumber,
                                     v1::FetchPartitionResult::kBatchesFieldNumber};
};

}  // namespace conclave

// Zero-copy variants of the FetchService methods. The wire format is unchanged.
namespace conclave::fetch_methods {

using FetchResponse = WithPayloads<v1::FetchResponse>;

inline constexpr Method<v1::FetchRequest, FetchResponse> kFetchWithPayloads{kFetch.name};
inline constexpr Method<v1::FetchRequest, FetchResponse> kFetchStreamWithPayloads{
    kFetchStream.name};
inline constexpr Method<v1::FetchSessionRequest, FetchResponse> kFetchSessionWithPayloads{
    kFetchSession.name};

}  // namespace conclave::fetch_methods

#endif  // CONCLAVE_COMMON_NETWORK_RPC_FETCH_PAYLOADS_H_
