#include "broker/link/mirror/record_comparison.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/link/mirror/one_sided_values.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave::link {
namespace {

struct RecordDigest {
  Offset offset;
  size_t hash = 0;
  size_t key_hash = 0;
  // False for the records that compaction removes without a successor.
  bool has_key_and_value = false;
};
using Digests = std::vector<RecordDigest>;

// Returns a hash of each record from `from` on. Only one batch at a time is decompressed.
absl::StatusOr<Digests> DigestsOf(const ProducedBatch* batch, Offset from) {
  constexpr int32_t kMaxComparedRecords = 4 << 20;
  Digests digests;
  if (batch == nullptr) return digests;
  if (batch->header.count > kMaxComparedRecords)
    return InvalidAnswer("a batch has millions of records");
  RETURN_IF_ERROR(VisitRecords(batch->bytes, [&](const RecordView& record) {
    auto hash = static_cast<size_t>(record.timestamp_ms);
    const auto add = [&hash](std::optional<std::string_view> part) {
      hash = hash * 1'000'003 + std::hash<decltype(part)>()(part);
    };
    add(record.key);
    add(record.value);
    for (const HeaderView& header : record.headers) {
      add(header.key);
      add(header.value);
    }
    if (record.offset >= from)
      digests.push_back({record.offset, hash,
                         std::hash<std::string_view>()(record.key.value_or("")),
                         record.key && record.value});
  }));
  return digests;
}

bool HaveSameBytes(const ProducedBatch& a, const ProducedBatch& b) {
  const auto facts = [](const BatchHeader& h) {
    return std::tuple(h.length, h.count, h.base_timestamp_ms, h.max_timestamp_ms,
                      h.attributes & ~kTransactionalAttribute);
  };
  const auto body = [](const Buffer& bytes) {
    return bytes.Sub(kBatchHeaderBytes, bytes.size() - kBatchHeaderBytes).ToString();
  };
  return facts(a.header) == facts(b.header) && body(a.bytes) == body(b.bytes);
}

// Returns the first batch from `index` on that has records and begins before `end`, or nullptr.
const ProducedBatch* NextWithRecords(const BatchRange& range, size_t& index, Offset end) {
  for (; index < range.batches.size() && range.batches[index].header.base_offset < end; ++index) {
    if (range.batches[index].header.count > 0 && !range.batches[index].header.is_control())
      return &range.batches[index];
  }
  return nullptr;
}

}  // namespace

absl::Status RecordComparison::Add(const BatchRange& copy, const BatchRange& source, Offset limit) {
  const Offset end = std::min({copy.end, source.end, limit});
  for (size_t i = 0, j = 0; difference_.empty();) {
    const ProducedBatch* ours = NextWithRecords(copy, i, end);
    const ProducedBatch* theirs = NextWithRecords(source, j, end);
    if (ours == nullptr && theirs == nullptr) break;
    if (ours != nullptr && theirs != nullptr) {
      if (ours->header.last_offset() < theirs->header.base_offset) {
        theirs = nullptr;
      } else if (theirs->header.last_offset() < ours->header.base_offset) {
        ours = nullptr;
      }
    }
    i += ours != nullptr;
    j += theirs != nullptr;
    RETURN_IF_ERROR(Compare(ours, theirs));
  }
  position_ = end;
  return absl::OkStatus();
}

absl::Status RecordComparison::Compare(const ProducedBatch* copy, const ProducedBatch* source) {
  const BatchHeader& ours = (copy != nullptr ? copy : source)->header;
  const BatchHeader& theirs = (source != nullptr ? source : copy)->header;
  const Offset first = std::min(ours.base_offset, theirs.base_offset);
  if (source == nullptr && ours.is_transactional() && rules_.open_transaction &&
      first >= *rules_.open_transaction)
    return absl::OkStatus();
  int64_t equal = 0;
  if (ours.base_offset != theirs.base_offset || ours.last_offset() != theirs.last_offset() ||
      (source != nullptr && rules_.last_source_epoch &&
       theirs.leader_epoch > *rules_.last_source_epoch)) {
    difference_ = absl::StrCat("the source has another batch at offset ", first.value());
  } else {
    ASSIGN_OR_RETURN(equal, CountEqual(copy, source));
  }
  last_uncopied_ = copy == nullptr ? std::optional(first) : std::nullopt;
  if (equal > 0) {
    equal_records_ += equal;
    agreed_timestamp_ms_ = ours.max_timestamp_ms;
    unmatched_.reset();
  } else if (!unmatched_) {
    unmatched_ = first;
  }
  return absl::OkStatus();
}

absl::StatusOr<int64_t> RecordComparison::CountEqual(const ProducedBatch* copy,
                                                     const ProducedBatch* source) {
  const bool needs_keys = rules_.one_sided != nullptr && !rules_.one_sided->empty();
  if (!needs_keys && copy != nullptr && source != nullptr && HaveSameBytes(*copy, *source) &&
      copy->header.base_offset >= position_)
    return copy->header.count;
  ASSIGN_OR_RETURN(const Digests ours, DigestsOf(copy, position_));
  ASSIGN_OR_RETURN(const Digests theirs, DigestsOf(source, position_));
  int64_t equal = 0;
  for (size_t i = 0, j = 0; i < ours.size() || j < theirs.size();) {
    const Offset a = i < ours.size() ? ours[i].offset : Offset(INT64_MAX);
    const Offset b = j < theirs.size() ? theirs[j].offset : Offset(INT64_MAX);
    if (a == b ? ours[i].hash != theirs[j].hash : !rules_.is_compacted) {
      difference_ = absl::StrCat(a == b  ? "the source has another record"
                                 : a < b ? "the source lacks the record"
                                         : "the copy lacks the record",
                                 " at offset ", std::min(a, b).value());
      return 0;
    }
    if (rules_.one_sided != nullptr) {
      const RecordDigest& record = a < b ? ours[i] : theirs[j];
      rules_.one_sided->Supersede(record.key_hash);
      if (a != b && record.has_key_and_value)
        RETURN_IF_ERROR(rules_.one_sided->Add(record.key_hash, record.offset, a < b));
    }
    ++(a == b ? equal : compacted_records_);
    i += a <= b;
    j += b <= a;
  }
  return equal;
}

absl::Status SupersedeValues(const BatchRange& range, Offset from, OneSidedValues& values,
                             Offset uncopied_end) {
  for (const ProducedBatch& batch : range.batches) {
    ASSIGN_OR_RETURN(const Digests digests, DigestsOf(&batch, from));
    for (const RecordDigest& record : digests) {
      values.Supersede(record.key_hash);
      if (record.offset < uncopied_end)
        RETURN_IF_ERROR(values.Add(record.key_hash, record.offset, /*is_in_mirror=*/false));
    }
  }
  return absl::OkStatus();
}

}  // namespace conclave::link
