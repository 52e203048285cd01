#ifndef CONCLAVE_BROKER_REPLICATION_FOLLOWER_REPLICA_H_
#define CONCLAVE_BROKER_REPLICATION_FOLLOWER_REPLICA_H_

#include <optional>
#include <variant>

#include "absl/status/status.h"
#include "broker/replication/types.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::replication {

// The log of a follower. No method may block longer than a write to the page cache takes.
class FollowerLog {
 public:
  virtual ~FollowerLog() = default;

  virtual LogPosition position() const = 0;
  // The leader epoch of the last record, even if that record has been deleted; kNoEpoch if it is
  // not known.
  virtual LeaderEpoch last_epoch() const = 0;
  // Returns the greatest leader epoch in the log that is not greater than `epoch`, and its end
  // offset. If there is none, returns kNoEpoch and the start of the first epoch, or the log end if
  // no epoch is known.
  virtual EpochEnd EndOfEpoch(LeaderEpoch epoch) const = 0;
  // The first offset that clients can read. It is durable.
  virtual Offset log_start() const = 0;
  // The first offset on this disk. It is greater than log_start() if earlier records are only in
  // the bucket.
  virtual Offset local_start() const { return log_start(); }
  // Returns the offset from which this disk keeps all records, even uploaded ones. It has a value
  // only while tiered storage is being disabled.
  virtual std::optional<Offset> kept_start() const { return std::nullopt; }
  // True if the log has lost records, so that the follower needs a full copy of the leader's log.
  virtual bool needs_full_copy() const = 0;
  // True if the topic's flush policy allows committing records that are not synced yet. The
  // follower then acknowledges its log end offset at once.
  virtual bool counts_unsynced() const = 0;

  // BeginTruncation() and BeginReset() are asynchronous. FollowerReplica::OnTruncated() must be
  // called when the operation has ended.
  //
  // Truncates the log to `end`. position().durable decreases, too, and increases again only after a
  // sync that began after the truncation.
  virtual void BeginTruncation(Offset end) = 0;
  // Deletes all records. The log then starts and ends at `offset`, durably. `producers` is the
  // leader's state of producers whose batches are before that offset. `epoch_before` is the leader
  // epoch of the record before it, if the leader has sent one.
  virtual void BeginReset(Offset offset, const v1::RememberedProducers& producers,
                          std::optional<LeaderEpoch> epoch_before) = 0;

  // Moves the log start to `offset`, like the leader's. This happens later, when the records below
  // `offset` are durable.
  virtual void RemoveBefore(Offset offset) = 0;
  // Stores durably that the leader's compaction may have removed tombstones below `offset` from the
  // batches that follow.
  virtual absl::Status ExpectRemovedTombstones(Offset offset) = 0;
  // Appends whole batches in the form in which the leader stores them. The first one must begin at
  // position().end.
  virtual absl::Status Append(const Buffer& batches) = 0;
};

// The state of one partition at a follower, during one leader epoch (KIP-101, KIP-279). It has no
// I/O except for the log. Not thread-safe. For the next leader epoch, create a new object.
//
// The follower first reports its position. If its log differs from the leader's, it truncates the
// log and reports the new position, until both agree. Then it appends and acknowledges the batches
// that it receives. After an error of the log or of the leader, it ignores all messages until the
// next Begin().
class FollowerReplica {
 public:
  // `last_session` is the last fetch session of this partition, also from earlier leader epochs,
  // because session numbers must increase. `high_watermark` is the last known high watermark; it is
  // limited to the log end. `log` must outlive this object.
  FollowerReplica(LeaderEpoch leader_epoch, FetchSession last_session, Offset high_watermark,
                  FollowerLog& log);

  struct Position {
    FetchSession session;
    LeaderEpoch leader_epoch;
    LogPosition log;
    LeaderEpoch last_epoch = kNoEpoch;
    Offset log_start{};
    bool needs_full_copy = false;
  };
  // Starts a new fetch session and returns the position to send to the leader. Call this for each
  // new stream to the leader. Messages of earlier sessions are ignored from then on.
  Position Begin();

  // Batches from the leader. Those of another session or leader epoch are ignored.
  struct Data {
    Buffer batches;
    Offset high_watermark;
    Offset log_start;
    // The sequence number of the leader's request to confirm its leadership. The follower returns
    // it in its acknowledgement. 0 means no request.
    Round round{};
    // The leader's compaction may have removed tombstones below this offset.
    Offset tombstones_removed_below{};
  };
  // Tells the caller that there is nothing to do next.
  struct Nothing {};
  // The message was ignored, because it belongs to another session, or because the session has
  // ended.
  struct Dropped {};
  // The leader has refused the position, or the log has failed. The session has ended; call Begin()
  // to start another one.
  struct Stopped {
    absl::Status why;
  };
  // The follower must replicate the whole partition again, and the leader no longer relies on the
  // follower's log. The caller must create a new log and a new FollowerReplica.
  struct Replace {};
  // The session has ended, and the log is being truncated or reset. Call nothing before
  // OnTruncated(), and then start another session with Begin().
  struct Truncating {};
  using Next = std::variant<Nothing, Dropped, Truncating, Stopped, Replace>;
  // Returns true if messages of this session are not ignored.
  bool IsCurrent(FetchSession session, LeaderEpoch leader_epoch) const;
  Next OnData(FetchSession session, LeaderEpoch leader_epoch, const Data& data);
  // Call this instead of OnData() if the log could not be prepared for the batches.
  Next OnAppendFailed(FetchSession session, LeaderEpoch leader_epoch, const Data& data,
                      const absl::Status& why);
  Next OnDivergence(FetchSession session, LeaderEpoch leader_epoch, EpochEnd leader_end);
  // Describes the leader's log to a follower that must copy it from its beginning; see LeaderLog.
  struct BeginAt {
    Offset first_batch;
    Offset log_start{};
    Offset tombstones_removed_below{};
    std::optional<LeaderEpoch> epoch_before = {};
  };
  // Deletes all records and starts the log at the leader's first batch. If the follower has asked
  // for a full copy, changes nothing and returns Replace. If the leader lacks records that are
  // committed here, only truncates the log, which saves these records in `set-aside/`; the next
  // session resets the log.
  Next OnBeginAt(FetchSession session, LeaderEpoch leader_epoch, const BeginAt& begin,
                 const v1::RememberedProducers& producers);
  Next OnRefused(FetchSession session, LeaderEpoch leader_epoch, const absl::Status& why);
  // Reports that the truncation or the reset has ended. Call it after an error, too, because an
  // interrupted operation may have changed the offsets of the log.
  void OnTruncated();

  // Sets the offset below which this log needs no tombstone, for the next acknowledgement. The
  // value lasts until the end of the fetch session.
  void SetExpiredTombstones(Offset below) { tombstones_expired_below_ = below; }

  struct Ack {
    FetchSession session;
    LeaderEpoch leader_epoch;
    LogPosition log;
    Round round;
    Offset log_start{};
    std::optional<Offset> kept_start{};
    Offset tombstones_expired_below{};

    friend bool operator==(const Ack&, const Ack&) = default;
  };
  // Returns the next acknowledgement, or nullopt if there is nothing new to report. An
  // acknowledgement is due after a new session, a request to confirm the leader, a greater durable
  // offset, and a change of one of the other offsets. Unsynced records are acknowledged only if the
  // topic's flush policy allows committing them, or if there are many of them.
  std::optional<Ack> TakeAck();

  LeaderEpoch leader_epoch() const { return leader_epoch_; }
  FetchSession session() const { return session_; }
  // Returns true if the leader has confirmed in this session that both logs agree.
  bool agreed() const { return agreed_; }
  Offset high_watermark() const { return high_watermark_; }

 private:
  bool IsNews(Ack ack) const;

  const LeaderEpoch leader_epoch_;
  FetchSession session_;
  bool open_ = false;  // True if the position was reported and the session has not stopped.
  bool agreed_ = false;
  bool requested_full_copy_ = false;  // True if this session has asked for a full copy.
  Offset high_watermark_;
  FollowerLog& log_;
  // The last acknowledgement that the follower has sent in this fetch session.
  std::optional<Ack> acknowledged_;
  // The number of bytes appended since the last acknowledgement.
  size_t unacknowledged_bytes_ = 0;
  Round round_;
  Offset tombstones_expired_below_;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_FOLLOWER_REPLICA_H_
