#ifndef CONCLAVE_CLIENT_ADMIN_LEADER_OFFSETS_H_
#define CONCLAVE_CLIENT_ADMIN_LEADER_OFFSETS_H_

#include <map>
#include <string>

#include "absl/functional/any_invocable.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::client {

// Asks the leader of each partition in `topics` for the log start offset, the high watermark and
// the log end offset, and adds them to the description. They stay absent if a leader does not
// answer before `deadline`. `brokers` maps broker ids to addresses. `done` is called once, on the
// executor, unless the executor stops before. The transport and the executor must outlive the
// calls.
void FillLeaderOffsets(v1::DescribeTopicsResponse topics,
                       const std::map<int32_t, std::string>& brokers, MonotonicTime deadline,
                       Transport& transport, Executor& executor,
                       absl::AnyInvocable<void(v1::DescribeTopicsResponse)> done);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_LEADER_OFFSETS_H_
