#ifndef CONCLAVE_CLIENT_ADMIN_RECORD_DELETION_H_
#define CONCLAVE_CLIENT_ADMIN_RECORD_DELETION_H_

#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::client {

class AdminClient;

// Executes one DeleteRecords request. Finds the leaders, sends each leader its partitions, and
// retries if a leader moves or does not answer. A deletion up to an offset is always safe to retry.
// A deletion up to "the high watermark" is retried only if the attempt before had certainly no
// effect.
//
// The object keeps itself alive until it is done. The admin client, the transport and the executor
// must outlive it.
class RecordDeletion : public std::enable_shared_from_this<RecordDeletion> {
 public:
  using Done = absl::AnyInvocable<void(absl::StatusOr<v1::DeleteRecordsResponse>)>;

  RecordDeletion(AdminClient& admin, Transport& transport, Executor& executor,
                 v1::DeleteRecordsRequest request, MonotonicTime deadline, Done done);

  // Starts the deletion. `done` is called once, on the executor, with a result for each partition,
  // or with an error if the leaders cannot be found.
  void Start();

 private:
  struct Group {
    v1::DeleteRecordsRequest request;
    // The positions in `response_` of the partitions that `request` names.
    std::vector<int> indices;
  };

  void FindLeaders();
  void AskLeaders(const v1::DescribeTopicsResponse& topics,
                  const v1::DescribeClusterResponse& cluster);
  // Returns the description of a partition. Returns nullptr if the partition does not exist; its
  // result then has the error.
  const v1::PartitionDescription* Find(const v1::DescribeTopicsResponse& topics, int index);
  void Answered(const std::vector<int>& indices, absl::StatusOr<v1::DeleteRecordsResponse> answer);
  // Stores the error of a partition. The partition stays in `open_` if a retry may help and cannot
  // delete newer records.
  void Failed(int index, const v1::Error& error);
  void NextRound();

  AdminClient& admin_;
  Transport& transport_;
  Executor& executor_;
  const v1::DeleteRecordsRequest request_;
  const MonotonicTime deadline_;
  Done done_;
  v1::DeleteRecordsResponse response_;
  // The indices of the partitions that have no final result yet.
  std::set<int> open_;
  // The id that each topic had at the first lookup. If a topic has been deleted and created again
  // since, its records must not be deleted.
  std::map<std::string, std::string> topic_ids_;
  size_t asking_ = 0;
  Backoff backoff_{Duration::Milliseconds(20), Duration::Milliseconds(500)};
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_RECORD_DELETION_H_
