#ifndef CONCLAVE_COMMON_RPC_SECURITY_METHODS_H_
#define CONCLAVE_COMMON_RPC_SECURITY_METHODS_H_

#include "common/rpc/method.h"
#include "conclave/v1/security.pb.h"

// The methods of SecurityService (proto/conclave/v1/security_service.proto).
namespace conclave::security_methods {

inline constexpr Method<v1::AlterUsersRequest, v1::AlterUsersResponse> kAlterUsers{
    "/conclave.v1.SecurityService/AlterUsers"};
inline constexpr Method<v1::DescribeUsersRequest, v1::DescribeUsersResponse> kDescribeUsers{
    "/conclave.v1.SecurityService/DescribeUsers"};
inline constexpr Method<v1::CreateAclsRequest, v1::CreateAclsResponse> kCreateAcls{
    "/conclave.v1.SecurityService/CreateAcls"};
inline constexpr Method<v1::DeleteAclsRequest, v1::DeleteAclsResponse> kDeleteAcls{
    "/conclave.v1.SecurityService/DeleteAcls"};
inline constexpr Method<v1::DescribeAclsRequest, v1::DescribeAclsResponse> kDescribeAcls{
    "/conclave.v1.SecurityService/DescribeAcls"};
inline constexpr Method<v1::ExplainAccessRequest, v1::ExplainAccessResponse> kExplainAccess{
    "/conclave.v1.SecurityService/ExplainAccess"};
inline constexpr Method<v1::AlterQuotasRequest, v1::AlterQuotasResponse> kAlterQuotas{
    "/conclave.v1.SecurityService/AlterQuotas"};
inline constexpr Method<v1::DescribeQuotasRequest, v1::DescribeQuotasResponse> kDescribeQuotas{
    "/conclave.v1.SecurityService/DescribeQuotas"};

}  // namespace conclave::security_methods

#endif  // CONCLAVE_COMMON_RPC_SECURITY_METHODS_H_
