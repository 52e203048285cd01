#ifndef CONCLAVE_BROKER_GROUP_COPIED_OFFSETS_H_
#define CONCLAVE_BROKER_GROUP_COPIED_OFFSETS_H_

#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::group {

// Stores the committed offsets that a cluster link has read from the source cluster;
// v1::CopyOffsetsRequest has the rules. The request gets exactly one Reply, which carries its
// errors.
void StoreCopiedOffsets(GroupRuntime& runtime, const MemberLookup& members, RequestId request,
                        const v1::CopyOffsetsRequest& copy, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_COPIED_OFFSETS_H_
