#include "broker/server/share/dead_letter_writer.h"

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "conclave/v1/records.pb.h"
#include "glog/logging.h"

namespace conclave::broker {

void DeadLetterWriter::Advance(const Replica& source) {
  if (state_.counts().archiving == 0) {
    read_.reset();
    bucket_read_.reset();
    refused_.clear();
    read_problem_.clear();
    return problem_.clear();
  }
  if (is_writing_ || (failures_ > 0 && context_.Now().mono < next_attempt_)) return;
  if (const absl::Status started = WriteNext(source); !started.ok()) Fail(started);
}

absl::StatusOr<const Topic*> DeadLetterWriter::FindTarget(const Replica& source) const {
  const std::string& name = config_.dead_letter_topic;
  const auto refuse = [&](const absl::AlphaNum& why) {
    return MakeError(v1::POLICY_VIOLATION, "the topic for dead letters, \"", name, "\", ", why);
  };
  const Topic* topic = context_.image.FindTopic(name);
  if (topic == nullptr)
    return refuse(
        absl::StrCat("does not exist. Create it with the setting ", kDeadLettersEnable, "=true"));
  if (!AcceptsDeadLetters(topic->configs) || IsInternalTopicName(name))
    return refuse(
        absl::StrCat("does not allow this use. Give it the setting ", kDeadLettersEnable, "=true"));
  if (topic->id == source.id().topic)
    return refuse("is the topic that the group reads. Choose another topic");
  if (IsCompacted(topic->configs))
    return refuse(
        "is compacted, so it would lose dead letters. Give it the setting cleanup.policy=delete");
  if (context_.image.links().CopyingLinkOf(topic->id) != 0)
    return refuse(
        "is a read-only copy that a link fills. Run the workers at the source, or move the whole "
        "queue here as docs/migration.md describes");
  if (NeedsApproval()) return refuse("is new. Start a worker that may write to it");
  return topic;
}

absl::Status DeadLetterWriter::WriteNext(const Replica& source) {
  const bool lacked_target = std::exchange(lacks_target_, true);
  ASSIGN_OR_RETURN(const Topic* const target, FindTarget(source));
  lacks_target_ = false;
  // Once the topic for dead letters works again, its old error must not hide why letters still
  // wait.
  if (lacked_target) problem_.clear();
  const TopicConfig settings = ResolveTopicConfig(target->configs, /*replicas=*/1);
  const int64_t max_bytes = settings.max_message_bytes;
  const Compression codec = settings.compression
                                ? static_cast<Compression>(settings.compression->codec)
                                : Compression::kZstd;
  const std::tuple limits(target->id, max_bytes, codec, config_.copies_dead_records);
  if (std::exchange(refused_by_, limits) != limits) refused_.clear();
  // A deleted record gets a dead letter without contents.
  if (const Offset start = source.reader().start(); std::exchange(log_start_, start) != start)
    refused_.erase(refused_.begin(), refused_.lower_bound(start));
  ASSIGN_OR_RETURN(const std::optional<Next> next, ReadNext(source));
  if (!next) return absl::OkStatus();
  const Topic* origin = context_.image.FindTopicById(source.id().topic);
  DeadLetterBatch batch({group_, source.topic(), source.id().index,
                         origin != nullptr && AcceptsDeadLetters(origin->configs)},
                        target->name, max_bytes, context_.Now().wall, codec);
  Fill(batch, source, *next);
  // The topic has refused the records, or many earlier ones have failed during the read.
  if (batch.offsets().empty()) {
    on_change_();
    return absl::OkStatus();
  }
  const size_t index =
      (static_cast<size_t>(source.id().index.value()) + failures_) % target->partitions.size();
  CHECK(!std::exchange(is_writing_, true));
  context_.produce(
      batch.TakeRequest({target->id, PartitionIndex(static_cast<int32_t>(index))}),
      lifetime_.Guard(std::bind_front(&DeadLetterWriter::OnWritten, this, batch.offsets())));
  return absl::OkStatus();
}

absl::StatusOr<std::optional<DeadLetterWriter::Next>> DeadLetterWriter::ReadNext(
    const Replica& source) {
  std::optional<Offset> from = NextOffset(Offset());
  if (!from) return std::nullopt;
  if (!config_.copies_dead_records || *from < source.reader().start()) {
    read_.reset();
    bucket_read_.reset();
    return Next{*from, std::nullopt};
  }
  if (*from < source.reader().local_start()) {
    if (std::optional<Next> next = ReadNextFromBucket(source)) return next;
    from = NextOffset(source.reader().local_start());
    if (!from) return std::nullopt;
  }
  if (read_ == nullptr) read_ = StartRead(source, *from);
  auto run = read_->Poll();
  if (!run) return std::nullopt;
  read_.reset();
  RETURN_IF_ERROR(run->status());
  return Next{*from, **std::move(run)};
}

std::optional<DeadLetterWriter::Next> DeadLetterWriter::ReadNextFromBucket(const Replica& source) {
  if (bucket_read_ == nullptr) {
    const std::optional<Offset> from =
        bucket_order_.Next([this](Offset lowest) { return NextOffset(lowest); },
                           source.reader().local_start(), context_.Now().mono);
    if (!from) return std::nullopt;
    bucket_read_from_ = *from;
    bucket_read_ = StartRead(source, *from);
  }
  auto run = bucket_read_->Poll();
  if (!run) return std::nullopt;
  bucket_read_.reset();
  if (run->ok()) return Next{bucket_read_from_, **std::move(run)};
  LOG_IF(WARNING, read_problem_.empty())
      << "the share group " << Printable(group_)
      << " cannot read the original of a dead letter: " << Describe(run->status());
  unreadable_ = bucket_read_from_;
  read_problem_ = absl::StrCat("offset ", unreadable_.value(), " of ", source.name(),
                               " waits: ", run->status().message());
  bucket_order_.OnFailed(unreadable_);
  on_change_();
  return std::nullopt;
}

std::unique_ptr<ShareRecordReader> DeadLetterWriter::StartRead(const Replica& source,
                                                               Offset from) const {
  constexpr size_t kReadBytes = 256 << 10;
  return std::make_unique<ShareRecordReader>(
      context_.fetch,
      ShareRecordReader::Options{source.id(), group_, from, kReadBytes, /*decode=*/true},
      on_change_);
}

std::optional<Offset> DeadLetterWriter::NextOffset(Offset lowest) const {
  if (state_.counts().archiving == std::ssize(refused_)) return std::nullopt;
  for (const auto& letters : state_.PendingDeadLetters(std::ssize(refused_) + 1, lowest)) {
    for (Offset offset = letters.offsets.begin; offset < letters.offsets.end; ++offset) {
      if (!refused_.contains(offset)) return offset;
    }
  }
  return std::nullopt;
}

void DeadLetterWriter::Fill(DeadLetterBatch& batch, const Replica& source, const Next& next) {
  const std::optional<ShareReadResult>& run = next.run;
  constexpr int64_t kMaxLetters = 1000;
  const absl::Status missing =
      absl::NotFoundError(config_.copies_dead_records
                              ? "Retention or compaction has deleted the record."
                              : "The group has errors.deadletterqueue.copy.record.enable=false.");
  for (const auto& letters :
       state_.PendingDeadLetters(kMaxLetters + std::ssize(refused_), next.from)) {
    for (Offset offset = letters.offsets.begin; offset < letters.offsets.end; ++offset) {
      if (refused_.contains(offset)) continue;
      absl::StatusOr<const v1::Record*> original = missing;
      if (config_.copies_dead_records && offset >= source.reader().start()) {
        if (!run || !run->Contains(offset)) continue;
        if (!run->decode_error().ok()) original = run->decode_error();
        for (const v1::Record* record : run->RecordsOf({offset, offset + 1})) original = record;
      }
      const absl::StatusOr<bool> is_added = batch.Add(letters, offset, original);
      if (is_added.ok() && !*is_added) return;
      if (!is_added.ok())
        refused_[offset] = absl::StrCat("offset ", offset.value(), " of ", source.name(),
                                        " waits: ", is_added.status().message());
    }
  }
}

void DeadLetterWriter::OnWritten(const std::vector<Offset>& offsets,
                                 const absl::StatusOr<v1::ProduceResponse>& response) {
  CHECK(std::exchange(is_writing_, false));
  if (!response.ok()) return Fail(response.status());
  if (response->partitions().empty())
    return Fail(MakeError(v1::UNKNOWN_SERVER_ERROR, "the leader has sent no result"));
  if (const absl::Status written = StatusFromError(response->partitions(0).error()); !written.ok())
    return Fail(written);
  problem_.clear();
  for (const Offset offset : offsets) {
    state_.DeadLettersCommitted({offset, offset + 1});
    if (offset == unreadable_) read_problem_.clear();
  }
  on_change_();
}

void DeadLetterWriter::Fail(const absl::Status& why) {
  LOG_IF(WARNING, problem_.empty())
      << "the share group " << Printable(group_) << " cannot write dead letters: " << Describe(why);
  problem_ = std::string(why.message());
  read_.reset();
  ++failures_;
  next_attempt_ = context_.Now().mono + Duration::Milliseconds(200);
}

}  // namespace conclave::broker
