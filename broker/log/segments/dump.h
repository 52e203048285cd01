#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_DUMP_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_DUMP_H_

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"

// Writes the files of a log as JSON, one object per line, for operators and tools. Files are only
// read. The log may be in use; its last batch may then be incomplete.
namespace conclave::log {

using EmitLine = std::function<void(const std::string& json)>;

// Writes one object for each batch: position, offsets, leader epoch, CRC and whether it is correct,
// codec, timestamps and producer. With `records`, it also contains the records. Their keys and
// values are in "key" and "value" if they are valid UTF-8, otherwise in "key_base64" and
// "value_base64". If records are malformed, the object has the field "error". At bytes that are not
// a valid batch, the dump ends with a STORAGE_ERROR that contains the position.
absl::Status DumpSegment(FileSystem& fs, const std::string& path, bool records,
                         const EmitLine& emit);

// Writes one object for each entry of an .index or .timeindex file, with absolute offsets. Returns
// INVALID_REQUEST if the file name has another form.
absl::Status DumpIndex(FileSystem& fs, const std::string& path, const EmitLine& emit);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_DUMP_H_
