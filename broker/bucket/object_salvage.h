#ifndef CONCLAVE_BROKER_BUCKET_OBJECT_SALVAGE_H_
#define CONCLAVE_BROKER_BUCKET_OBJECT_SALVAGE_H_
#include <cstdint>
#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/format/records_object.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::bucket {

// Finds the records of a tiered partition without its manifest, by the names and the contents of
// their objects. It must outlive its futures.
class ObjectSalvage {
 public:
  // Lists the record objects of the partition. `pointer` is that of the last commit. `client` must
  // outlive the future.
  static Future<absl::StatusOr<ObjectSalvage>> List(BucketClient& client, PartitionId partition,
                                                    v1::TierPointer pointer);

  // Downloads and checks the object that contains `offset`. If that object is lost or damaged, the
  // error tells an operator how to go on without it. The leader's disk has the records from
  // `disk_start` on. `client` must outlive the future.
  Future<absl::StatusOr<RecordsObject>> Describe(BucketClient& client, Offset offset,
                                                 Offset disk_start) const;

 private:
  ObjectSalvage(PartitionId partition, std::vector<ObjectName> names, int64_t generation);

  PartitionId partition_;
  // The committed objects by their first offsets.
  std::map<Offset, ObjectName> names_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_OBJECT_SALVAGE_H_
