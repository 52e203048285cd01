#ifndef CONCLAVE_COMMON_RPC_ADMIN_METHODS_H_
#define CONCLAVE_COMMON_RPC_ADMIN_METHODS_H_

#include "common/rpc/method.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/balance.pb.h"
#include "conclave/v1/health.pb.h"

// The methods of AdminService (proto/conclave/v1/admin_service.proto).
namespace conclave::admin_methods {

inline constexpr Method<v1::CreateTopicsRequest, v1::CreateTopicsResponse> kCreateTopics{
    "/conclave.v1.AdminService/CreateTopics"};
inline constexpr Method<v1::DeleteTopicsRequest, v1::DeleteTopicsResponse> kDeleteTopics{
    "/conclave.v1.AdminService/DeleteTopics"};
inline constexpr Method<v1::CreatePartitionsRequest, v1::CreatePartitionsResponse>
    kCreatePartitions{"/conclave.v1.AdminService/CreatePartitions"};
inline constexpr Method<v1::ReassignPartitionsRequest, v1::ReassignPartitionsResponse>
    kReassignPartitions{"/conclave.v1.AdminService/ReassignPartitions"};
inline constexpr Method<v1::UnregisterBrokerRequest, v1::UnregisterBrokerResponse>
    kUnregisterBroker{"/conclave.v1.AdminService/UnregisterBroker"};
inline constexpr Method<v1::DecommissionBrokerRequest, v1::DecommissionBrokerResponse>
    kDecommissionBroker{"/conclave.v1.AdminService/DecommissionBroker"};
inline constexpr Method<v1::AlterBalanceRequest, v1::AlterBalanceResponse> kAlterBalance{
    "/conclave.v1.AdminService/AlterBalance"};
inline constexpr Method<v1::GetBalanceRequest, v1::GetBalanceResponse> kGetBalance{
    "/conclave.v1.AdminService/GetBalance"};
inline constexpr Method<v1::DescribeTopicsRequest, v1::DescribeTopicsResponse> kDescribeTopics{
    "/conclave.v1.AdminService/DescribeTopics"};
inline constexpr Method<v1::AlterConfigsRequest, v1::AlterConfigsResponse> kAlterBrokerConfigs{
    "/conclave.v1.AdminService/AlterBrokerConfigs"};
inline constexpr Method<v1::AlterConfigsRequest, v1::AlterConfigsResponse> kAlterConfigs{
    "/conclave.v1.AdminService/AlterConfigs"};
inline constexpr Method<v1::ElectLeadersRequest, v1::ElectLeadersResponse> kElectLeaders{
    "/conclave.v1.AdminService/ElectLeaders"};
inline constexpr Method<v1::DescribeQuorumRequest, v1::DescribeQuorumResponse> kDescribeQuorum{
    "/conclave.v1.AdminService/DescribeQuorum"};
inline constexpr Method<v1::ChangeVotersRequest, v1::ChangeVotersResponse> kChangeVoters{
    "/conclave.v1.AdminService/ChangeVoters"};
inline constexpr Method<v1::UpgradeClusterRequest, v1::UpgradeClusterResponse> kUpgradeCluster{
    "/conclave.v1.AdminService/UpgradeCluster"};
inline constexpr Method<v1::TransferLeaderRequest, v1::TransferLeaderResponse> kTransferLeader{
    "/conclave.v1.AdminService/TransferLeader"};
inline constexpr Method<v1::DescribeClusterRequest, v1::DescribeClusterResponse> kDescribeCluster{
    "/conclave.v1.AdminService/DescribeCluster"};
inline constexpr Method<v1::GetHealthRequest, v1::GetHealthResponse> kGetHealth{
    "/conclave.v1.AdminService/GetHealth"};
inline constexpr Method<v1::CheckStopRequest, v1::CheckStopResponse> kCheckStop{
    "/conclave.v1.AdminService/CheckStop"};
// Served by each broker about itself.
inline constexpr Method<v1::DescribeBrokerRequest, v1::DescribeBrokerResponse> kDescribeBroker{
    "/conclave.v1.AdminService/DescribeBroker"};
inline constexpr Method<v1::DeleteStrayLogRequest, v1::DeleteStrayLogResponse> kDeleteStrayLog{
    "/conclave.v1.AdminService/DeleteStrayLog"};
// Served by the brokers that lead the partitions, not by controllers.
inline constexpr Method<v1::DeleteRecordsRequest, v1::DeleteRecordsResponse> kDeleteRecords{
    "/conclave.v1.AdminService/DeleteRecords"};

}  // namespace conclave::admin_methods

#endif  // CONCLAVE_COMMON_RPC_ADMIN_METHODS_H_
