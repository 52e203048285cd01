#include "broker/kafka/served_apis.h"

#include "broker/kafka/admin/alter_configs.h"
#include "broker/kafka/admin/describe_configs.h"
#include "broker/kafka/admin/directory_moves.h"
#include "broker/kafka/admin/elections.h"
#include "broker/kafka/admin/metadata.h"
#include "broker/kafka/admin/nodes.h"
#include "broker/kafka/admin/reassignments.h"
#include "broker/kafka/admin/topics.h"
#include "broker/kafka/group/group_apis.h"
#include "broker/kafka/records/fetch.h"
#include "broker/kafka/records/offsets.h"
#include "broker/kafka/records/produce.h"
#include "broker/kafka/security/acls.h"
#include "broker/kafka/security/quotas.h"
#include "broker/kafka/security/sasl.h"
#include "broker/kafka/security/users.h"
#include "broker/kafka/share/share_fetch.h"
#include "broker/kafka/transaction/admin_apis.h"
#include "broker/kafka/transaction/producer_apis.h"

namespace conclave::kafka {

ApiTable ServedApis() {
  ApiTable apis;
  apis.Add(&HandleProduce, ApiTable::Order::kPipelined);
  apis.Add(&HandleInitProducerId);
  apis.Add(&HandleFetch);
  apis.Add(&HandleShareFetch);
  apis.Add(&HandleShareAcknowledge);
  apis.Add(&HandleListOffsets);
  apis.Add(&HandleOffsetForLeaderEpoch);
  apis.Add(&HandleDeleteRecords);
  AddGroupApis(apis);

  apis.Add(&HandleAddPartitionsToTxn);
  apis.Add(&HandleAddOffsetsToTxn);
  apis.Add(&HandleTxnOffsetCommit);
  apis.Add(&HandleEndTxn);
  apis.Add(&HandleListTransactions);
  apis.Add(&HandleDescribeTransactions);
  apis.Add(&HandleDescribeProducers);
  apis.Add(&HandleWriteTxnMarkers);

  apis.Add(&HandleMetadata);
  apis.Add(&HandleDescribeTopicPartitions);
  apis.Add(&HandleDescribeCluster);
  apis.Add(&HandleCreateTopics);
  apis.Add(&HandleDeleteTopics);
  apis.Add(&HandleCreatePartitions);
  apis.Add(&HandleDescribeConfigs);
  apis.Add(&HandleListConfigResources);
  apis.Add(&HandleAlterConfigs);
  apis.Add(&HandleIncrementalAlterConfigs);
  apis.Add(&HandleElectLeaders);
  apis.Add(&HandleAlterPartitionReassignments);
  apis.Add(&HandleListPartitionReassignments);
  apis.Add(&HandleAlterReplicaLogDirs);
  apis.Add(&HandleDescribeLogDirs);
  apis.Add(&HandleDescribeQuorum);
  apis.Add(&HandleUnregisterBroker);

  apis.Add(&HandleDescribeAcls);
  apis.Add(&HandleCreateAcls);
  apis.Add(&HandleDeleteAcls);
  apis.Add(&HandleDescribeUserScramCredentials);
  apis.Add(&HandleAlterUserScramCredentials);
  apis.Add(&HandleDescribeClientQuotas);
  apis.Add(&HandleAlterClientQuotas);
  apis.Add(&HandleSaslHandshake);
  apis.Add(&HandleSaslAuthenticate);
  return apis;
}

}  // namespace conclave::kafka
