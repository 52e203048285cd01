#ifndef CONCLAVE_TESTS_HISTORY_HISTORY_H_
#define CONCLAVE_TESTS_HISTORY_HISTORY_H_

#include <compare>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

// A history: what the clients of a cluster did, and which answers they received. check.h checks it,
// This file contains only values, without I/O.
namespace conclave::history {

// Nanoseconds on a clock that all recording processes share. The origin does not matter.
using Time = int64_t;
// The end of an operation that was never answered.
inline constexpr Time kNever = std::numeric_limits<Time>::max();

enum class Outcome {
  kOk,
  // The operation had no effect and never will.
  kFail,
  // The outcome is unknown because of a timeout, a broken connection, or an error after the append.
  // The operation may take effect at any time after `invoke`.
  kInfo,
};

// Names and keys are stored once. Operations contain their index in the history.
enum class Name : int32_t { kNone = -1 };
enum class KeyIndex : int32_t { kNone = -1 };

// A log: a partition of a topic. A topic that was created again has another id.
struct Key {
  std::string topic_id;
  int32_t partition = 0;

  friend auto operator<=>(const Key&, const Key&) = default;
};

// The common part of all operations. `sequence` orders the operations of a process by the time when
// they began. A client that was restarted is another process.
struct Operation {
  Name process = Name::kNone;
  Time invoke = 0;
  // Never earlier than `invoke`.
  Time complete = kNever;
  Outcome outcome = Outcome::kInfo;
  // History::Add() sets it.
  uint64_t sequence = 0;
};

enum class Acks { kNone, kLeader, kAll };

// A record that was sent to a log. Its value must be unique in the log.
struct Send : Operation {
  KeyIndex key = KeyIndex::kNone;
  std::string value;
  Acks acks = Acks::kAll;
  // If true, retries cause no duplicates and keep the order of the process's records.
  bool idempotent = true;
  // The acknowledged offset, or -1.
  int64_t offset = -1;
};

struct Record {
  int64_t offset = 0;
  std::string value;
};

// Records of one log that a consumer received together, in this order.
struct Poll : Operation {
  KeyIndex key = KeyIndex::kNone;
  // The group of which the process is a member, or kNone for a consumer without a group.
  Name group = Name::kNone;
  std::vector<Record> records;
};

// The process continues at another position of the log, because it was assigned the log or sought.
struct Position : Operation {
  KeyIndex key = KeyIndex::kNone;
  Name group = Name::kNone;
  // The new position: the committed offset of a group, 0 for the start of the log, or the offset
  // that was sought. -1 if it is unknown or the reset policy chose it.
  int64_t from = -1;
};

// A member received its complete assignment in an epoch of its group.
struct Assignment : Operation {
  Name group = Name::kNone;
  Name member = Name::kNone;
  int64_t epoch = 0;
  std::vector<KeyIndex> keys;
};

// All partitions and members in an epoch of a group.
struct GroupEpoch : Operation {
  Name group = Name::kNone;
  int64_t epoch = 0;
  // Each member with the epoch of its last assignment, because later epochs may leave it unchanged.
  std::vector<std::pair<Name, int64_t>> members;
  std::vector<KeyIndex> keys;
};

struct Commit : Operation {
  Name group = Name::kNone;
  KeyIndex key = KeyIndex::kNone;
  int64_t offset = 0;
};

// A read of a committed offset. Only reads with the outcome kOk prove anything.
struct CommittedRead : Operation {
  Name group = Name::kNone;
  KeyIndex key = KeyIndex::kNone;
  // -1 if no offset was committed.
  int64_t offset = -1;
};

// A client learned the log start offset, which never falls.
struct LogStart : Operation {
  KeyIndex key = KeyIndex::kNone;
  int64_t offset = 0;
};

// All records of a log from `log_start` to the high watermark, read after the faults have ended.
// Several of these for one log are parts of one read, or successive reads.
struct FinalRead : Operation {
  KeyIndex key = KeyIndex::kNone;
  int64_t log_start = 0;
  std::vector<Record> records;
};

// What a node knew at a moment. Missing parts are unknown.
struct Metadata : Operation {
  struct Controller {
    int64_t term = 0;
    int64_t leader = -1;
  };
  struct Leader {
    int64_t epoch = 0;
    // -1 if there is no leader.
    int64_t leader = -1;
  };
  struct Log {
    int64_t start = 0;
    int64_t high_watermark = 0;
    int64_t end = 0;
  };

  std::optional<Controller> controller;
  // The log to which `leader` and `log` belong.
  KeyIndex key = KeyIndex::kNone;
  std::optional<Leader> leader;
  std::optional<Log> log;
};

struct DumpRow {
  int64_t offset = 0;
  int64_t epoch = 0;
  uint32_t crc = 0;
};

// Batches in the log of one replica, read from its disk while nothing was written. `process` is the
// node of the replica. Several of these for one replica are parts of one dump.
struct Dump : Operation {
  KeyIndex key = KeyIndex::kNone;
  int64_t log_start = 0;
  int64_t high_watermark = 0;
  std::vector<DumpRow> rows;
};

// The node `process` lost its unsynced data at `invoke`, and had caught up again by `complete`.
struct PowerLoss : Operation {};

// All recorded operations. Not thread-safe.
class History {
 public:
  Name NameOf(std::string_view name);
  KeyIndex KeyOf(std::string_view topic_id, int32_t partition);
  // Returns "-" for kNone.
  std::string_view TextOf(Name name) const;
  const Key& KeyAt(KeyIndex key) const { return keys_[static_cast<size_t>(key)]; }
  size_t keys() const { return keys_.size(); }
  size_t operations() const { return last_sequence_; }

  // Adds an operation and returns its index, with which the caller can add the outcome later. Add
  // the operations of each process in the order in which they began.
  template <class Kind>
  size_t Add(Kind operation) {
    operation.sequence = ++last_sequence_;
    std::vector<Kind>& all = Of<Kind>();
    all.push_back(std::move(operation));
    return all.size() - 1;
  }
  template <class Kind>
  std::vector<Kind>& Of() {
    return std::get<std::vector<Kind>>(operations_);
  }
  template <class Kind>
  const std::vector<Kind>& Of() const {
    return std::get<std::vector<Kind>>(operations_);
  }

 private:
  std::tuple<std::vector<Send>, std::vector<Poll>, std::vector<Position>, std::vector<Assignment>,
             std::vector<GroupEpoch>, std::vector<Commit>, std::vector<CommittedRead>,
             std::vector<LogStart>, std::vector<FinalRead>, std::vector<Metadata>,
             std::vector<Dump>, std::vector<PowerLoss>>
      operations_;
  std::map<std::string, Name, std::less<>> names_;
  std::vector<std::string> texts_;
  std::map<Key, KeyIndex> key_indexes_;
  std::vector<Key> keys_;
  uint64_t last_sequence_ = 0;
};

}  // namespace conclave::history

#endif  // CONCLAVE_TESTS_HISTORY_HISTORY_H_
