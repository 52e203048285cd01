#ifndef CONCLAVE_BROKER_GROUP_RUNTIME_TYPES_H_
#define CONCLAVE_BROKER_GROUP_RUNTIME_TYPES_H_

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/group/actions.h"
#include "broker/group/image.h"
#include "broker/group/types.h"
#include "common/data/metadata/offsets_topic.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

inline constexpr coordinator::Kind kGroups{kConsumerOffsetsTopic, "group"};

// The group id and the member id.
using MemberName = std::pair<std::string, std::string>;

// Sends a member its current assignment. Like all deferred actions, it is executed when the
// records on which it is based have been committed.
struct MemberUpdate {
  MemberName member;
};
// Sends a member its first assignment after it has joined or reconnected on this stream. Before
// that, the coordinator sends nothing on the stream, because changes that were committed earlier
// may belong to an earlier incarnation of the member. If the append fails, the stream ends with
// an error.
struct MemberWelcome {
  MemberName member;
  StreamId stream;
};
// Ends the stream of a removed member, after a last message if there is one.
struct MemberDismissal {
  StreamId stream;
  std::optional<v1::CoordinatorMessage> message;
  absl::Status status;
};

// Answers a call after the replicas have confirmed that this broker is still the leader. The call
// wrote no records, so no commit proves that this broker is still the coordinator and has the
// latest state.
struct ConfirmedReply {
  Reply reply;
};

// The types with which GroupCoordinator uses CoordinatorRuntime.
struct RuntimeTypes {
  using Image = GroupImage;
  using Reply = group::Reply;
  using Action = group::Action;
  using Deferred =
      std::variant<Reply, MemberUpdate, MemberWelcome, MemberDismissal, ConfirmedReply>;
  struct Read {
    RequestId request;
    std::variant<v1::FetchOffsetsRequest, v1::DescribeGroupsRequest,
                 v1::DescribeShareOffsetsRequest, Reply>
        what;
  };
};

using Deferred = RuntimeTypes::Deferred;

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_RUNTIME_TYPES_H_
