#ifndef CONCLAVE_TOOLS_CLI_RECORDS_GROUP_RECORD_TEXT_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_GROUP_RECORD_TEXT_H_

#include <string>

#include "client/base/topic_partition.h"
#include "common/data/record/record_view.h"

namespace conclave::tools {

// Decodes a record of __consumer_offsets, and returns it as JSON in the format of RecordToJson().
// The key and the value become objects with the fields of group_records.proto and ids as text. The
// key has an additional member `kind`: group, member, offset, share_page and so on. The value is
// null for a tombstone. Records that cannot be decoded are printed like those of other topics.
std::string GroupRecordToJson(const client::TopicPartition& partition, const RecordView& record);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_GROUP_RECORD_TEXT_H_
