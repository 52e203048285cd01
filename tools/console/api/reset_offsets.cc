#include "tools/console/api/reset_offsets.h"

#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "tools/console/api/leader_requests.h"
#include "tools/console/api/message_json.h"
#include "tools/reset/offset_reset.h"

namespace conclave::tools::console {
namespace {

v1::ListOffsetsRequest QueryFor(const nlohmann::json& target, const nlohmann::json& rows) {
  v1::ListOffsetsRequest query;
  // An offset inside an open transaction would make the group skip a part of it.
  query.set_read_committed(true);
  for (const nlohmann::json& row : rows) {
    v1::ListOffsetsPartition& partition = *query.add_partitions();
    partition.set_topic(row.at("topic").get<std::string>());
    partition.set_partition(row.at("partition"));
    partition.set_timestamp_ms(target.value("ms", int64_t{0}));
    partition.set_spec(target.at("kind") == "time"        ? v1::OFFSET_SPEC_TIMESTAMP
                       : target.at("kind") == "beginning" ? v1::OFFSET_SPEC_EARLIEST
                                                          : v1::OFFSET_SPEC_LATEST);
  }
  return query;
}

}  // namespace

absl::StatusOr<std::string> ListResetOffsets(ClusterConnection& cluster,
                                             const std::string& json) try {
  RETURN_IF_ERROR(CheckValueCount(json));
  const auto request = nlohmann::json::parse(json);
  const nlohmann::json& rows = request.at("partitions");
  ASSIGN_OR_RETURN(auto response, ListOffsets(cluster, QueryFor(request.at("target"), rows)));
  for (int i = 0; i < response.partitions_size(); ++i) {
    v1::ListOffsetsResult& log = *response.mutable_partitions(i);
    if (log.error().code() != v1::NONE) continue;
    OffsetReset reset = {.partition = absl::StrCat(log.topic(), "-", log.partition()),
                         .log_start = log.log_start_offset(),
                         .high_watermark = log.high_watermark(),
                         .target = request.at("target").value("offset", log.offset()),
                         .no_skip = request.at("noSkip")};
    if (rows.at(i).contains("committed"))
      reset.committed = rows.at(i).at("committed").get<int64_t>();
    ASSIGN_OR_RETURN(const int64_t offset, OffsetAfter(reset));
    log.set_offset(offset);
  }
  return ToJson(response);
} catch (const nlohmann::json::exception&) {
  return MakeError(v1::INVALID_REQUEST, "the request does not describe a reset; reload the page");
}

}  // namespace conclave::tools::console
