#ifndef CONCLAVE_BROKER_GROUP_SHARE_COPIED_PROGRESS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_COPIED_PROGRESS_H_

#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::group {

// Stores the start offsets that a share group has at the source of a link; v1::CopyOffsetsRequest
// has the rules. The request gets exactly one Reply, which carries its errors.
void StoreCopiedProgress(GroupRuntime& runtime, const MemberLookup& members, RequestId request,
                         const v1::CopyOffsetsRequest& copy, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_COPIED_PROGRESS_H_
