#ifndef CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_
#define CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_

#include "common/base/types/ids.h"

namespace conclave {

// Where a partition ended when its cluster was restored from a bucket. New records get the offsets
// from there on, which the old cluster may have used for other records.
struct RestoredEnd {
  // The first leader epoch of the restored partition. It identifies the restore.
  LeaderEpoch restore_epoch;
  Offset offset;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_RESTORED_END_H_
