#include "broker/log/testing/keyed_records.h"

#include <glog/logging.h>

#include <sstream>
#include <string_view>

#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_filter.h"

namespace conclave::log_testing {
namespace {

void AppendText(const Buffer& batch, std::string& text) {
  const absl::Status read = VisitRecords(batch, [&text](const RecordView& record) {
    if (!text.empty()) text += " ";
    text.append(ToString(record.offset)).append(":").append(record.key.value_or(""));
    if (record.value) text.append("=").append(*record.value);
  });
  CHECK(read.ok()) << read;
}

}  // namespace

Buffer KeyedBatch(const std::string& records, const BatchSpec& spec) {
  BatchBuilder builder(spec.codec);
  std::istringstream words(records);
  for (std::string word; words >> word;) {
    const size_t equals = word.find('=');
    RecordView record;
    record.timestamp_ms = spec.timestamp_ms;
    if (equals > 0) record.key = std::string_view(word).substr(0, equals);
    if (equals != std::string::npos) record.value = std::string_view(word).substr(equals + 1);
    builder.Add(record);
  }
  if (spec.producer_id >= 0) {
    builder.SetProducer(ProducerId(spec.producer_id), ProducerEpoch(spec.producer_epoch),
                        spec.sequence);
  }
  return builder.Finish().value();
}

std::string RecordsOf(const Buffer& batch) {
  std::string text;
  AppendText(batch, text);
  return text;
}

std::string RecordsOf(log::PartitionLog& log) {
  std::string text;
  for (const std::string& batch : AllBatches(log)) AppendText(Buffer(batch), text);
  return text;
}

}  // namespace conclave::log_testing
