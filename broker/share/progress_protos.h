#ifndef CONCLAVE_BROKER_SHARE_PROGRESS_PROTOS_H_
#define CONCLAVE_BROKER_SHARE_PROGRESS_PROTOS_H_

#include <cstdint>
#include <vector>

#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/types/strong_int.h"
#include "conclave/internal/share_records.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::share {

// These functions convert the progress to its stored form and back. FromProto() accepts any values,
// but does not check that the ranges fit together; ApplyUpdate() does that.

v1::SharePosition ToProto(LogPosition position);
v1::ShareTotals ToProto(const Totals& totals);
v1::SharePage ToProto(int64_t page_number, const std::vector<StoredRange>& ranges);
v1::ShareProgress ToProto(const Progress& progress);
v1::ShareProgress ToProto(const ProgressUpdate& update);

LogPosition FromProto(const v1::SharePosition& position);
std::vector<StoredRange> FromProto(const v1::SharePage& page);
Progress FromProto(const v1::ShareProgress& progress);
ProgressUpdate UpdateFromProto(const v1::ShareProgress& update);

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_PROGRESS_PROTOS_H_
