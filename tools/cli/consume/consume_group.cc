#include "tools/cli/consume/consume_group.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "client/group/group_consumer.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/consume/end_marks.h"
#include "tools/cli/consume/login_retry.h"
#include "tools/cli/consume/missed_records.h"
#include "tools/cli/consume/topic_finder.h"
#include "tools/cli/consume/unread_partitions.h"
#include "tools/cli/consume/unreadable_summary.h"
#include "tools/cli/records/record_output.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/session/topic_error.h"

namespace conclave::tools {
namespace {

constexpr size_t kGroupPollRecords = 1000;
// How often a member without partitions checks that its topics still exist.
constexpr Duration kGroupCheckInterval = Duration::Seconds(2);
// How often the member looks for new topics that match its pattern, and how long that may take.
constexpr Duration kNewTopicsInterval = Duration::Seconds(5);
constexpr Duration kNewTopicsTimeout = Duration::Seconds(1);
// How long the command waits before it reports that it cannot join the group. The first group of a
// cluster must wait until the internal topic for offsets exists.
constexpr Duration kNotJoinedReportDelay = Duration::Seconds(5);

// A rebalance waits half of this time for a slow reader of the output.
constexpr Duration kRebalanceTimeout = Duration::Seconds(600);

// What the events of the group consumer have shown. Thread-safe.
struct MemberEvents {
  void Add(const client::GroupEvent& event) {
    if (event.kind == client::GroupEvent::Kind::kTrouble) {
      waits_for_transaction = ErrorCodeOf(event.status) == v1::UNSTABLE_OFFSET_COMMIT;
      return;
    }
    waits_for_transaction = false;
    if (!event.status.ok()) has_lost_partitions = true;
  }

  std::atomic<bool> has_lost_partitions = false;
  std::atomic<bool> waits_for_transaction = false;
};

class MemberCommand {
 public:
  MemberCommand(DataSession& session, client::GroupConsumer& consumer,
                const ConsumeArguments& arguments, std::vector<std::string> topics,
                const StopSignal& stop, MemberEvents& events)
      : session_(session),
        consumer_(consumer),
        arguments_(arguments),
        topics_(std::move(topics)),
        stop_(stop),
        events_(events),
        output_(arguments.text, arguments.filter, arguments.decoder.get()),
        left_(arguments.count.value_or(INT64_MAX)) {
    // With --exit-at-end the group reads only what exists now.
    if (arguments.pattern && !arguments.exit_at_end) {
      finder_.emplace(session.access(), kNewTopicsTimeout, *arguments.pattern);
    }
  }

  int Run(const Globals& globals) {
    timeout_ = Duration::Seconds(globals.timeout_seconds);
    if (const int exit_code = Begin(globals); exit_code != kDone) return exit_code;
    const absl::Status read = Read();
    // A reader that has left early may have dropped records that it took from the pipe.
    const bool is_delivered = !output_.failed() || (done_ && !output_.HasLostRecords());
    const absl::Status committed = is_delivered ? Commit() : absl::OkStatus();
    const absl::Status left = session_.Await<absl::Status>([&](auto done) {
      if (!is_delivered) return consumer_.CloseWithoutCommit(std::move(done));
      consumer_.Close(std::move(done));
    });
    output_.EndProgress();
    if (!is_delivered) return output_.ExitCode();
    ReportUnread(globals, unread_, "the group has not read its records");
    const std::string note = session_.Run([this] { return marks_.OpenTransactionNote(); });
    if (done_ && left_ > 0 && !note.empty()) std::cerr << "conclave: " << note << std::endl;
    for (const absl::Status& status : {read, committed, left}) {
      if (!status.ok()) return Report(status);
    }
    if (!unread_.empty()) return kRefused;
    // Without --count and --exit-at-end, a signal is the normal end of the command.
    const bool has_end = arguments_.exit_at_end || arguments_.count;
    const bool interrupted = has_end && !done_ && stop_.received() != 0;
    return interrupted ? ExitCodeForSignal(stop_.received()) : kDone;
  }

 private:
  // Joins the group. If a topic does not exist, reports that and returns the exit code.
  int Begin(const Globals& globals) {
    std::vector<client::TopicPartition> partitions;
    for (const auto& [topic, indexes] : session_.PartitionsOf(consumer_, topics_, timeout_)) {
      if (!indexes.ok()) {
        output_.EndProgress();
        return ReportTopicError(globals, topic, indexes.status());
      }
      for (const PartitionIndex index : *indexes) partitions.push_back({topic, index});
    }
    const MonotonicTime deadline = Deadline();
    session_.Run([&] {
      if (arguments_.exit_at_end) {
        marks_.LookUp(
            partitions, std::nullopt,
            [&](client::OffsetQuery query, client::OffsetLookup::Done done) {
              consumer_.ListOffsets(std::move(query), deadline, std::move(done));
            },
            [] {});
      }
      consumer_.Subscribe(topics_);
    });
    last_record_at_ = session_.clock().Now();
    return kDone;
  }

  absl::Status Read() {
    while (!(done_ = left_ <= 0) && stop_.received() == 0) {
      if (arguments_.exit_at_end) {
        ASSIGN_OR_RETURN(const auto at_end, AtEnd());
        done_ = at_end;
        if (done_) break;
        RETURN_IF_ERROR(CheckJoinedInTime());
      }
      if (output_.failed()) break;
      ReportRepeatedRecords();
      AddNewTopics();
      RETURN_IF_ERROR(CheckTopicsIfIdle());
      ReportIfNotJoined();
      RETURN_IF_ERROR(CheckPendingOffsets());
      // The member commits every record that it polls, so it must not poll more than it may print.
      const auto most = static_cast<size_t>(std::min<int64_t>(left_, kGroupPollRecords));
      const auto records = session_.Await<client::Consumer::PollResult>([&](auto done) {
        consumer_.Poll(most, session_.clock().Now() + Duration::Milliseconds(200), std::move(done));
      });
      if (login_retry_.ShouldRetry(records.status(), session_.clock().Now())) {
        // A refused member returns its error at once, until it tries to join again.
        std::this_thread::sleep_for(std::chrono::milliseconds(200));
        last_record_at_ = session_.clock().Now();
        continue;
      }
      if (!records.ok()) {
        output_.Flush();
        return ExplainUnreadable(records.status(), arguments_.group);
      }
      for (const client::PartitionRecords& part : *records) {
        for (const RecordView& record : part.records) {
          if (output_.WriteIfMatching(part.partition, record)) --left_;
        }
      }
      // The next poll or commit counts these records as consumed.
      output_.FlushAndWaitForReader([this] { return stop_.received() != 0; });
      if (output_.HasLostRecords()) break;
      // Reads the clock only after the output. The time that a slow reader of stdout takes must not
      // count as time without records.
      if (!records->empty()) last_record_at_ = session_.clock().Now();
    }
    return absl::OkStatus();
  }

  // Returns true if the group has read every readable partition up to its end at the start of the
  // command. Uses this member's position for its own partitions, and the committed offsets for the
  // partitions of other members.
  absl::StatusOr<bool> AtEnd() {
    std::vector<client::TopicPartition> others;
    const bool stuck = session_.clock().Now() >= last_record_at_ + timeout_;
    const bool mine = session_.Run([&] {
      unread_ = marks_.failed();
      if (consumer_.member_epoch() == 0 || consumer_.IsStarting() || marks_.pending()) return false;
      const std::vector<client::TopicPartition> owned = consumer_.Owned();
      bool at_end = true;
      for (const auto& [name, mark] : marks_.known()) {
        if (std::find(owned.begin(), owned.end(), name) == owned.end()) {
          // Skips empty partitions, because their owner may never commit an offset for them.
          if (mark.end > mark.log_start) others.push_back(name);
          continue;
        }
        // This also waits for the position in an empty partition. The member commits it, and the
        // group continues there with the next record.
        const auto position = consumer_.Position(name);
        // The leader's first answer to a fetch confirms that the log still has the position.
        if (position && *position >= mark.end && consumer_.HighWatermark(name)) continue;
        if (stuck) {
          unread_[name] = NothingCame(timeout_);
        } else {
          at_end = false;
        }
      }
      return at_end;
    });
    if (!mine) return false;
    if (others.empty()) return true;
    // Other members with --exit-at-end may wait for the offsets of this member.
    if (absl::Status committed = Commit(); !committed.ok() && !IsRetriable(committed)) {
      return false;  // The partitions were reassigned; their new owners continue.
    }
    using Offsets = absl::StatusOr<client::GroupConsumer::Offsets>;
    const Offsets offsets = session_.Await<Offsets>(
        [&](auto done) { consumer_.Committed(Deadline(), std::move(done)); });
    if (!offsets.ok()) return offsets.status();
    for (const client::TopicPartition& name : others) {
      const auto committed = offsets->find(name);
      if (committed == offsets->end() || committed->second < marks_.known().at(name).end) {
        return StillThere(name);
      }
    }
    return true;
  }

  // Reports printed records that were not committed. The last commit then concerns only the records
  // after them.
  void ReportRepeatedRecords() {
    if (!events_.has_lost_partitions.exchange(false)) return;
    const absl::Status committed = Commit();
    if (committed.ok()) return;
    output_.EndProgress();
    std::cerr
        << "conclave: some printed records are not committed, and the group may read them again: "
        << Describe(committed) << std::endl;
  }

  // Reports once that the member cannot join the group yet, and why. The consumer continues to try.
  void ReportIfNotJoined() {
    if (reported_ || session_.Run([&] { return consumer_.member_epoch() > 0; })) return;
    const MonotonicTime now = session_.clock().Now();
    if (!report_not_joined_at_) report_not_joined_at_ = now + kNotJoinedReportDelay;
    if (now < *report_not_joined_at_) return;
    using Offsets = absl::StatusOr<client::GroupConsumer::Offsets>;
    const Offsets offsets = session_.Await<Offsets>(
        [&](auto done) { consumer_.Committed(now + kGroupCheckInterval, std::move(done)); });
    if (offsets.ok()) return;
    not_joined_because_ = offsets.status();
    reported_ = true;
    output_.EndProgress();
    std::cerr << "conclave: cannot join group \"" << Printable(arguments_.group)
              << "\" yet, and goes on trying: " << Describe(offsets.status()) << std::endl;
  }

  // Reports once that the member waits for a transaction. With --exit-at-end, returns an error
  // after --timeout.
  absl::Status CheckPendingOffsets() {
    if (!events_.waits_for_transaction) return absl::OkStatus();
    const std::string why =
        absl::StrCat("an open transaction may change the offsets of group \"", arguments_.group,
                     "\", so the group waits for its end; see 'conclave transaction list'");
    if (arguments_.exit_at_end && session_.clock().Now() >= last_record_at_ + timeout_)
      return MakeError(v1::UNSTABLE_OFFSET_COMMIT, why);
    if (std::exchange(has_reported_transaction_, true)) return absl::OkStatus();
    output_.EndProgress();
    std::cerr << "conclave: " << Printable(why) << std::endl;
    return absl::OkStatus();
  }

  // Returns an error if the member could not join the group within --timeout. Used only with
  // --exit-at-end.
  absl::Status CheckJoinedInTime() {
    if (session_.clock().Now() < last_record_at_ + timeout_) return absl::OkStatus();
    if (session_.Run([&] { return consumer_.member_epoch() > 0; })) return absl::OkStatus();
    return MakeError(v1::REQUEST_TIMED_OUT, "cannot join group \"", arguments_.group, "\" within ",
                     timeout_.seconds(), " s (--timeout)",
                     not_joined_because_.ok()
                         ? ""
                         : absl::StrCat(": ", std::string(not_joined_because_.message())));
  }

  // Subscribes to topics that were created since the last look and match the pattern.
  void AddNewTopics() {
    if (!finder_ || session_.clock().Now() < find_topics_at_) return;
    const auto found = finder_->Find();
    find_topics_at_ = session_.clock().Now() + kNewTopicsInterval;
    // If the search for topics fails, the member keeps its subscription until the next search.
    if (!found.ok() || found->empty() || *found == topics_) return;
    topics_ = *found;
    session_.Run([this] { consumer_.Subscribe(topics_); });
  }

  // Returns an error if this member owns no partitions and all its topics were deleted. When a
  // topic is deleted, the coordinator revokes its partitions as in any other rebalance, so the
  // member sees no error. With a pattern, new topics may come.
  absl::Status CheckTopicsIfIdle() {
    if (finder_) return absl::OkStatus();
    const MonotonicTime now = session_.clock().Now();
    if (session_.Run([&] { return !consumer_.Owned().empty(); }))
      look_at_ = now + kGroupCheckInterval;
    if (now < look_at_) return absl::OkStatus();
    absl::Status deleted;
    for (const auto& [topic, partitions] : session_.PartitionsOf(consumer_, topics_, timeout_)) {
      if (ErrorCodeOf(partitions.status()) != v1::UNKNOWN_TOPIC_OR_PARTITION) {
        deleted = absl::OkStatus();
        break;
      }
      deleted = partitions.status();
    }
    look_at_ = session_.clock().Now() + kGroupCheckInterval;
    return deleted;
  }

  // Returns an error if the topic was deleted, because no member will commit its offsets any more.
  // Returns false in all other cases: the end is not reached yet.
  absl::StatusOr<bool> StillThere(const client::TopicPartition& name) {
    using Answer = absl::StatusOr<client::OffsetAnswer>;
    const Answer end = session_.Await<Answer>([&](auto done) {
      consumer_.ListOffsets({name, v1::OFFSET_SPEC_EARLIEST, 0}, Deadline(), std::move(done));
    });
    const v1::ErrorCode code = ErrorCodeOf(end.status());
    if (code == v1::UNKNOWN_TOPIC_OR_PARTITION || code == v1::UNKNOWN_TOPIC_ID) {
      return end.status();
    }
    return false;
  }

  absl::Status Commit() {
    return session_.Await<absl::Status>([&](auto done) { consumer_.Commit(std::move(done)); });
  }
  MonotonicTime Deadline() const { return session_.clock().Now() + timeout_; }

  DataSession& session_;
  client::GroupConsumer& consumer_;
  const ConsumeArguments& arguments_;
  // The topics that the member subscribes to.
  std::vector<std::string> topics_;
  // Set if the member reads new topics that match a pattern.
  std::optional<TopicFinder> finder_;
  MonotonicTime find_topics_at_;
  const StopSignal& stop_;
  MemberEvents& events_;
  bool has_reported_transaction_ = false;
  RecordOutput output_;
  int64_t left_;
  Duration timeout_;
  // With --exit-at-end: the ends of the partitions at the start of the command.
  EndMarks marks_;
  UnreadPartitions unread_;
  LoginRetry login_retry_{session_.timeout(), std::cerr};
  MonotonicTime last_record_at_;
  MonotonicTime look_at_;
  std::optional<MonotonicTime> report_not_joined_at_;
  // True after the command has reported that it cannot join the group.
  bool reported_ = false;
  absl::Status not_joined_because_;
  // True if the command has printed all records that the options select.
  bool done_ = false;
};

}  // namespace

int ConsumeAsMember(const Globals& globals, const ConsumeArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    auto topics =
        FindTopics(session.access(), session.timeout(), arguments.topics, arguments.pattern);
    if (!topics.ok()) return Report(topics.status());
    const StopSignal stop;
    client::GroupConsumerOptions options;
    options.consumer.reset =
        arguments.from_beginning ? client::ResetPolicy::kEarliest : client::ResetPolicy::kLatest;
    options.group = arguments.group;
    options.client_id = "conclave-consume";
    options.instance_id = arguments.instance_id;
    options.assignor = arguments.assignor;
    options.consumer.read_committed = !arguments.uncommitted;
    options.consumer.rack = arguments.rack;
    options.session_timeout = Duration::Milliseconds(arguments.session_timeout_ms);
    options.commit_timeout = Duration::Seconds(globals.timeout_seconds);
    options.max_poll_interval = arguments.max_poll_interval_ms
                                    ? Duration::Milliseconds(*arguments.max_poll_interval_ms)
                                    : Duration::Infinite();
    options.rebalance_timeout = kRebalanceTimeout;
    const auto events = std::make_shared<MemberEvents>();
    options.on_event = [events](const client::GroupEvent& event) { events->Add(event); };
    const auto missed = std::make_shared<MissedRecords>();
    options.consumer.on_event = std::bind_front(&MissedRecords::Add, missed);
    client::GroupConsumer& consumer = session.MakeGroupConsumer(std::move(options));
    MemberCommand command(session, consumer, arguments, *std::move(topics), stop, *events);
    const int result = command.Run(globals);
    const absl::Status complete = missed->ToStatus();
    return result == kDone && arguments.exit_at_end && !complete.ok() ? Report(complete) : result;
  });
}

}  // namespace conclave::tools
