#include "tools/redrive/redrive.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>

#include "client/admin/admin_client.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"
#include "tools/cli/session/data_options.h"

namespace conclave::tools {
namespace {

// The metadata of an offset may have 4,096 bytes. The rest is for records that the topic refuses.
constexpr size_t kMaxProgressBytes = 3600;

HandledOffsets WithRange(HandledOffsets handled, RangeReader::Bounds range,
                         const std::set<Offset>& except) {
  for (const Offset offset : except) handled.Add(std::exchange(range.begin, offset + 1), offset);
  handled.Add(range.begin, range.end);
  return handled;
}

// After a commit here, the link would never copy the progress of the source's redrives again.
absl::Status CheckIsNoCopy(AdminSession& admin, const Redrive::Options& options) {
  const auto is_copy = [&](const std::string& topic) {
    v1::DescribeTopicsRequest request;
    request.add_names(topic);
    const auto described = admin.Call(&client::AdminClient::DescribeTopics, request);
    // A redrive must also work while the controllers are unavailable.
    return described.ok() && !described->topics().empty() &&
           described->topics(0).has_source_cluster_id();
  };
  if (!is_copy(options.topic)) return absl::OkStatus();
  return MakeError(
      v1::POLICY_VIOLATION, "topic ", Printable(options.topic),
      " is a read-only copy that a link fills. ",
      std::ranges::all_of(options.destinations, is_copy)
          ? "Run the redrive at the source, or first run 'conclave link promote'"
          : "First run 'conclave link promote' for it. A redrive in the source cluster could lose "
            "the jobs, because no link would copy them to this cluster");
}

}  // namespace

Redrive::Redrive(const Options& options, AdminSession& admin, Duration timeout,
                 std::function<bool()> should_stop)
    : options_(options),
      admin_(admin),
      should_stop_(std::move(should_stop)),
      letters_(options.progress_group, admin, timeout),
      originals_(admin.access(), timeout),
      writer_(admin.access(), timeout) {
  client::ProducerOptions producer;
  // A large record may fit into its topic only with compression.
  producer.compression = Compression::kZstd;
  BoundDelivery(timeout, producer);
  writer_.MakeProducer(producer);
}

absl::Status Redrive::Run() {
  ASSIGN_OR_RETURN(const auto progress, admin_.DescribeShareOffsets(options_.group));
  RETURN_IF_ERROR(policy_.SetProgress(progress));
  RETURN_IF_ERROR(letters_.Open(options_.topic));
  if (!options_.dry_run) RETURN_IF_ERROR(CheckIsNoCopy(admin_, options_));
  std::set<std::string> unknown(options_.ids.begin(), options_.ids.end());
  RETURN_IF_ERROR(
      letters_.Scan([&](const client::TopicPartition& partition, RangeReader::Bounds range,
                        const std::vector<DeadLetter>& letters) -> absl::StatusOr<bool> {
        for (const DeadLetter& letter : letters) {
          if (options_.Selects(partition.partition, letter))
            unknown.erase(letter.IdIn(partition.partition));
        }
        RETURN_IF_ERROR(HandleRange(partition, range, letters));
        return !should_stop_();
      }));
  if (unknown.empty() || should_stop_()) return absl::OkStatus();
  return MakeError(v1::RESOURCE_NOT_FOUND, "no dead letter with the id ",
                   Printable(*unknown.begin()),
                   " is left; 'conclave queue dead-letters' shows the ids");
}

absl::Status Redrive::HandleRange(const client::TopicPartition& partition,
                                  RangeReader::Bounds range,
                                  const std::vector<DeadLetter>& letters) {
  const auto selects = [&](const DeadLetter& letter) {
    return options_.Selects(partition.partition, letter);
  };
  std::vector<DeadLetter> selected;
  std::ranges::copy_if(letters, std::back_inserter(selected), selects);
  RedrivePolicy::Originals originals = policy_.OriginsOf(selected);
  for (auto& [origin, record] : originals) {
    // A partition without a leader is no reason to pass over letters, or to trust their copies.
    RETURN_IF_ERROR(originals_.BoundsOf(origin.first).status());
    record = originals_.Find(origin.first, origin.second);
    if (record.ok()) continue;
    RETURN_IF_ERROR(policy_.OnUnreadable(record.status()));
    // Many more reads may fail. The letters of this range stay for the next redrive.
    if (should_stop_()) return absl::OkStatus();
  }
  // A missing permission for the progress must show before anything is sent.
  if (!options_.dry_run) RETURN_IF_ERROR(letters_.Store(partition, letters_.handled(partition)));
  std::vector<client::ProducerRecord> records;
  std::vector<Offset> offsets_of_records;
  // The letters that stay for a later redrive: those that are not selected, or cannot be sent.
  std::set<Offset> left;
  absl::Status obstacle;
  for (const DeadLetter& letter : letters) {
    if (!letter.IsOfGroup(options_.group)) continue;
    const int64_t invalid = counts().invalid;
    if (obstacle.ok() && selects(letter))
      obstacle = policy_.Select(partition, letter, originals, records);
    if (!obstacle.ok() || !selects(letter) || counts().invalid > invalid)
      left.insert(letter.offset());
    offsets_of_records.resize(records.size(), letter.offset());
  }
  if (WithRange(letters_.handled(partition), range, left).Encode().size() > kMaxProgressBytes) {
    return MakeError(
        v1::POLICY_VIOLATION,
        "the redrive cannot remember more gaps between the letters that it has sent. Send the "
        "older letters back, too, or remove them with 'conclave topic delete-records'");
  }
  for (size_t i = 0; const absl::Status& result : Send(records)) {
    if (!result.ok()) left.insert(offsets_of_records[i]);
    obstacle.Update(policy_.OnSent(records[i++].topic, result));
  }
  if (!options_.dry_run)
    RETURN_IF_ERROR(letters_.Store(partition, WithRange(letters_.handled(partition), range, left)));
  return obstacle;
}

std::vector<absl::Status> Redrive::Send(const std::vector<client::ProducerRecord>& records) {
  std::vector<absl::Status> results(records.size());
  for (size_t i = 0; i < records.size() && !options_.dry_run; ++i) {
    const absl::Status taken = writer_.Send(
        records[i],
        [&results, i](const client::Delivery& delivery) { results[i] = delivery.status; });
    if (!taken.ok()) results[i] = taken;
  }
  writer_.FlushProducer();
  return results;
}

}  // namespace conclave::tools
