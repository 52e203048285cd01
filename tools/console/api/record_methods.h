#ifndef CONCLAVE_TOOLS_CONSOLE_API_RECORD_METHODS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_RECORD_METHODS_H_

#include "absl/status/statusor.h"
#include "conclave/console/console.pb.h"
#include "tools/console/api/cluster_connection.h"
#include "tools/schemas/record_decoder.h"

namespace conclave::tools::console {

// Fetches the next records of a search from the given offset ranges; see console.proto. Returns
// INVALID_REQUEST if the request exceeds a limit. `decoder` may be nullptr. Concurrent calls may
// share the decoder, because a mutex serializes its use.
absl::StatusOr<v1::console::ReadRecordsResponse> ReadRecords(
    ClusterConnection& cluster, schemas::RecordDecoder* decoder,
    const v1::console::ReadRecordsRequest& request);

// Produces one record. Returns after all in-sync replicas have stored the record. An error says
// whether the record may be stored nevertheless.
absl::StatusOr<v1::console::SendRecordResponse> SendRecord(
    ClusterConnection& cluster, const v1::console::SendRecordRequest& request);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_RECORD_METHODS_H_
