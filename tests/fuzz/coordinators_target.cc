#include <glog/logging.h>

#include "broker/group/image.h"
#include "broker/transaction/transaction.h"
#include "common/base/error/status_macros.h"
#include "conclave/internal/group_records.pb.h"
#include "conclave/internal/transaction_records.pb.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

std::string EditedBytes(Mutator& mutator, google::protobuf::Message& message) {
  for (size_t edits = mutator.Below(3); edits > 0; --edits) mutator.Edit(message);
  std::string bytes = message.SerializeAsString();
  if (mutator.Rarely()) mutator.Edit(bytes);
  return bytes;
}

absl::Status ReplayGroupRecord(Mutator& mutator, group::GroupImage& image) {
  v1::GroupRecordKey key;
  mutator.Fill(key);
  v1::GroupRecordValue value;
  value.set_version(1);
  const auto* kind = value.GetDescriptor()->FindFieldByName(
      key.GetDescriptor()->FindFieldByNumber(key.key_case())->name());
  mutator.Fill(*value.GetReflection()->MutableMessage(&value, kind));
  const std::string key_bytes = EditedBytes(mutator, key);
  const group::GroupImage before = image;
  const absl::Status status = mutator.Below(4) == 3
                                  ? image.Apply(key_bytes, std::nullopt)
                                  : image.Apply(key_bytes, EditedBytes(mutator, value));
  CHECK(status.ok() || image == before) << "a refused record has changed the groups: " << status;
  return status;
}

absl::Status ReplayTransaction(Mutator& mutator) {
  v1::TransactionRecordKey key;
  mutator.Fill(key);
  ASSIGN_OR_RETURN(const std::string id, transaction::ParseKey(EditedBytes(mutator, key)));
  v1::TransactionRecordValue value;
  mutator.Fill(value);
  ASSIGN_OR_RETURN(const auto parsed, transaction::ParseValue(EditedBytes(mutator, value)));
  CHECK(transaction::ParseValue(*transaction::RecordOf(id, parsed).value).value() == parsed);
  return absl::OkStatus();
}

}  // namespace

bool FuzzCoordinators(Mutator& mutator) {
  if (mutator.Below(4) == 3) return ReplayTransaction(mutator).ok();
  group::GroupImage image;
  absl::Status status;
  for (size_t records = 1 + mutator.Below(6); records > 0; --records)
    status.Update(ReplayGroupRecord(mutator, image));
  image.RemoveIncomplete();
  return status.ok();
}

}  // namespace conclave::fuzz
