#ifndef CONCLAVE_CLIENT_BLOCKING_BLOCKING_GROUP_CONSUMER_H_
#define CONCLAVE_CLIENT_BLOCKING_BLOCKING_GROUP_CONSUMER_H_

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/client_runtime.h"
#include "client/config/client_config.h"
#include "client/consumer/consumer.h"
#include "client/group/group_consumer.h"
#include "common/base/types/time.h"

namespace conclave::client {

// Reads topics as a member of a consumer group. This is GroupConsumer for programs without
// executors and callbacks. It has its own thread and its own connections.
//
// All methods may be called from any thread. They fail with INVALID_REQUEST in `on_event` callbacks
// and after fork() (see ClientRuntime). The destructor must not run during another call or in a
// callback.
//
// To process each record at least once, set `auto_commit` to false, and call Commit() after the
// work. If the program ends in between, the group reads the records again.
class BlockingGroupConsumer {
 public:
  // Starts to join the group; the first Poll() waits for the join. `config` supplies the
  // credentials. Its bootstrap addresses are used if `options` has no addresses.
  BlockingGroupConsumer(GroupConsumerOptions options, std::vector<std::string> topics,
                        const absl::StatusOr<ClientConfig>& config = LoadClientConfig());
  // Calls Close() and logs its error.
  ~BlockingGroupConsumer();

  // Waits for records, and returns up to `max_records` as soon as there are any. Returns none if
  // `timeout` passes first. GroupConsumer::Poll() explains the errors. Only one Poll() may run at a
  // time; a second one fails with INVALID_REQUEST.
  Consumer::PollResult Poll(size_t max_records, Duration timeout);

  // Commits the offsets of all records that Poll() has returned. Retries for up to
  // `commit_timeout`. After an error the group may read these records again.
  absl::Status Commit();

  // Leaves the group, so that other members get the partitions at once. With `auto_commit` this
  // first commits consumed records, which excludes those of the last Poll(). Waits for up to
  // `commit_timeout` and a few seconds. Afterwards the consumer can only be destroyed.
  absl::Status Close();

  // Seeks back to the group's committed offsets; see GroupConsumer::Rewind().
  absl::Status Rewind();

 private:
  friend class BlockingTransactionalProducer;

  absl::StatusOr<v1::CommitOffsetsRequest> OffsetsForTransaction();
  void TransactionCommitted(const v1::CommitOffsetsRequest& offsets);

  ClientRuntime runtime_;
  std::unique_ptr<GroupConsumer> consumer_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BLOCKING_BLOCKING_GROUP_CONSUMER_H_
