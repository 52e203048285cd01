#include "tools/cli/consume/consume_partitions.h"

#include <algorithm>
#include <cstdint>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/base/denial.h"
#include "client/consumer/unreadable_records.h"
#include "common/base/error/error.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/consume/end_marks.h"
#include "tools/cli/consume/login_retry.h"
#include "tools/cli/consume/missed_records.h"
#include "tools/cli/consume/tail_search.h"
#include "tools/cli/consume/topic_finder.h"
#include "tools/cli/consume/unread_partitions.h"
#include "tools/cli/consume/unreadable_summary.h"
#include "tools/cli/records/record_output.h"
#include "tools/cli/session/data_session.h"
#include "tools/cli/session/topic_error.h"

namespace conclave::tools {
namespace {

constexpr size_t kPollRecords = 1000;
// How often the command looks for new partitions and topics.
constexpr Duration kTopicCheckInterval = Duration::Seconds(5);
// How long one look for new partitions or topics may take.
constexpr Duration kLookTimeout = Duration::Seconds(1);

// Checks that --offset is the offset of an existing record or of the next one.
absl::Status CheckOffset(Offset offset, const client::TopicPartition& partition,
                         const EndMarks::Mark& mark) {
  if (offset >= mark.log_start && offset <= mark.high_watermark) return absl::OkStatus();
  return MakeError(v1::OFFSET_OUT_OF_RANGE, "offset ", offset.value(), " is not in ",
                   ToString(partition), ", whose log holds ", mark.log_start.value(), " to ",
                   mark.high_watermark.value(),
                   " (exclusive); use --offset with one of those, --from-beginning, or "
                   "--partition to choose partitions");
}

using Partitions = std::vector<client::TopicPartition>;

// Prints partitions until the requested end or a signal. An unreadable partition does not stop the
// others. It is reported, and the exit code is an error.
class ConsumeRun {
 public:
  ConsumeRun(const Globals& globals, DataSession& session, client::Consumer& consumer,
             const ConsumeArguments& arguments, Partitions partitions)
      : globals_(globals),
        session_(session),
        consumer_(consumer),
        arguments_(arguments),
        partitions_(std::move(partitions)),
        output_(arguments.text, arguments.filter, arguments.decoder.get()),
        left_(arguments.count.value_or(INT64_MAX)) {
    for (const client::TopicPartition& partition : partitions_) ++topics_[partition.topic];
    // With --exit-at-end the command reads only what exists now.
    if (arguments.pattern && !arguments.exit_at_end) {
      finder_.emplace(session.access(), kLookTimeout, *arguments.pattern);
    }
  }

  int Run() {
    int exit_code = Begin();
    if (exit_code == kDone) exit_code = Read();
    output_.EndProgress();
    if (output_.failed()) return output_.ExitCode();
    if (const absl::Status missing = unreadable_.ToStatus(); !missing.ok()) {
      exit_code = std::max(exit_code, Report(missing));
    }
    ReportUnread(globals_, unread_, "its records are missing here");
    const std::string note = session_.Run([this] { return marks_.OpenTransactionNote(); });
    if (done_ && left_ > 0 && !note.empty()) std::cerr << "conclave: " << note << std::endl;
    if (exit_code == kDone && !unread_.empty()) exit_code = kRefused;
    // If the command has no end of its own, a signal is its normal end.
    const bool has_end = arguments_.exit_at_end || arguments_.count;
    const bool interrupted = has_end && !done_ && stop_.received() != 0;
    return exit_code == kDone && interrupted ? ExitCodeForSignal(stop_.received()) : exit_code;
  }

 private:
  int Begin() {
    const MonotonicTime deadline = session_.clock().Now() + session_.timeout();
    const auto looked_up = std::make_shared<std::promise<void>>();
    session_.Run([&] {
      marks_.LookUp(
          partitions_, arguments_.until_ms,
          [&](client::OffsetQuery query, client::OffsetLookup::Done done) {
            consumer_.ListOffsets(std::move(query), deadline, std::move(done));
          },
          [looked_up] { looked_up->set_value(); });
    });
    if (arguments_.offset) {
      DataSession::WaitUnless(looked_up->get_future(), [this] { return stop_.received() != 0; });
      for (const auto& [partition, mark] : marks_.known()) {
        const absl::Status there = CheckOffset(Offset(*arguments_.offset), partition, mark);
        if (!there.ok()) return Report(there);
      }
    }
    if (!StartsAtMarks()) {
      for (const client::TopicPartition& partition : partitions_) AddPartition(partition, Start());
      session_.Run([this] { consumer_.Assign(assigned_); });
    }
    return kDone;
  }

  // Returns true if the command can read a partition only after it knows the partition's end.
  bool StartsAtMarks() const { return arguments_.exit_at_end || arguments_.tail; }

  client::StartAt Start() const {
    if (arguments_.offset) return client::StartAt::At(Offset(*arguments_.offset));
    if (arguments_.since_ms) return client::StartAt::Timestamp(*arguments_.since_ms);
    // Records before a time can only be found from the beginning.
    const bool from_beginning = arguments_.from_beginning || arguments_.until_ms;
    return from_beginning ? client::StartAt::Earliest() : client::StartAt::Latest();
  }

  client::StartAt StartIn(const client::TopicPartition& partition, const EndMarks::Mark& mark) {
    if (!arguments_.tail) return Start();
    const TailSearch search(*arguments_.tail, mark.log_start, mark.end);
    if (!search.is_done()) searches_.emplace(partition, search);
    return client::StartAt::At(search.from());
  }

  // Moves on in the partitions whose current range has been read. Runs on the executor.
  void ContinueSearches() {
    for (auto it = searches_.begin(); it != searches_.end();) {
      auto& [partition, search] = *it;
      const auto position = consumer_.Position(partition);
      if (position && *position >= search.to()) {
        search.FinishRange();
        consumer_.Seek(partition, client::StartAt::At(search.from()));
      }
      it = search.is_done() ? searches_.erase(it) : std::next(it);
    }
  }

  void AddPartition(const client::TopicPartition& partition, client::StartAt start) {
    assigned_.push_back({partition, start});
  }

  int Read() {
    int exit_code = kDone;
    add_partitions_at_ = last_record_at_ = session_.clock().Now();
    while (!(done_ = IsDone()) && stop_.received() == 0) {
      AddNewPartitions();
      WarnOfUnreadable();
      auto records = session_.Poll(kPollRecords, Duration::Milliseconds(200));
      if (records.ok()) {
        Print(*records);
      } else if (login_retry_.ShouldRetry(records.status(), session_.clock().Now())) {
        output_.EndProgress();
      } else if (!SkipUnreadable(records.status())) {
        output_.EndProgress();
        exit_code = std::max(exit_code, Report(records.status()));
        HandleFailure(records.status());
        if (client::IsDenial(records.status()) || IsNothingLeft()) break;
      }
      output_.Flush();
      if (output_.failed()) break;
      // Reads the clock only after the output. The time that a slow reader of stdout takes must not
      // count as time without records.
      if (!records.ok() || !records->empty()) last_record_at_ = session_.clock().Now();
    }
    return exit_code;
  }

  bool IsDone() {
    if (left_ <= 0) return true;
    if (StartsAtMarks() && !all_marks_assigned_) {
      all_marks_assigned_ = session_.Run([this] { return AssignMarked(); });
    }
    if (!searches_.empty()) session_.Run([this] { ContinueSearches(); });
    return arguments_.exit_at_end && IsAtEnd();
  }

  void Print(const std::vector<client::PartitionRecords>& records) {
    for (const client::PartitionRecords& part : records) {
      if (const auto search = searches_.find(part.partition); search != searches_.end()) {
        for (const RecordView& record : part.records) search->second.Add(record.offset);
        continue;
      }
      const auto end = ends_.find(part.partition);
      for (const RecordView& record : part.records) {
        if (left_ <= 0) return;
        if (end != ends_.end() && record.offset >= end->second) break;
        if (output_.WriteIfMatching(part.partition, record)) --left_;
      }
    }
  }

  // Skips the records that `error` is about, and adds them to the summary if the command was to
  // print them. Returns false if the error is not about unreadable records.
  bool SkipUnreadable(const absl::Status& error) {
    auto records = client::UnreadableRecordsOf(error);
    if (!records) return false;
    session_.Run([&] { consumer_.Seek(records->partition, client::StartAt::At(records->to)); });
    if (const auto search = searches_.find(records->partition); search != searches_.end()) {
      TailSearch& tail = search->second;
      for (Offset at = std::max(records->from, tail.from()); at < std::min(records->to, tail.to());
           ++at)
        tail.Add(at);
      return true;
    }
    const auto end = ends_.find(records->partition);
    if (end != ends_.end()) records->to = std::min(records->to, end->second);
    if (records->from < records->to) unreadable_.Add(*records, error);
    return true;
  }

  // Starts to read the partitions whose ends were found since the last call. Returns true if there
  // will be no more. Runs on the executor.
  bool AssignMarked() {
    const size_t before = assigned_.size();
    for (const auto& [partition, mark] : marks_.known()) {
      if (!marked_.insert(partition).second) continue;
      if (arguments_.exit_at_end) ends_.emplace(partition, mark.end);
      AddPartition(partition, StartIn(partition, mark));
    }
    // Without an end, the command also reads partitions whose leader comes back later.
    if (!marks_.pending() && !arguments_.exit_at_end) {
      for (const auto& [partition, error] : marks_.failed()) AddPartition(partition, Start());
    }
    if (assigned_.size() > before) consumer_.Assign(assigned_);
    return !marks_.pending();
  }

  // Returns true if every readable partition was read up to its end at the start of the command.
  bool IsAtEnd() {
    const bool stuck = session_.clock().Now() >= last_record_at_ + session_.timeout();
    return session_.Run([&] {
      unread_ = marks_.failed();
      bool at_end = all_marks_assigned_;
      for (const auto& [partition, end] : ends_) {
        // The topic was deleted, which the command has reported.
        if (!topics_.contains(partition.topic)) continue;
        const auto position = consumer_.Position(partition);
        const bool is_read = position && *position >= end && !searches_.contains(partition);
        if (is_read || consumer_.HasFailed(partition)) continue;
        if (stuck) {
          unread_[partition] = NothingCame(session_.timeout());
        } else {
          at_end = false;
        }
      }
      return at_end;
    });
  }

  // Notes the partition for which Poll() has just returned `error`. If its topic was deleted, stops
  // reading the whole topic, so that its other partitions do not cause the same error.
  void HandleFailure(const absl::Status& error) {
    const bool deleted = ErrorCodeOf(error) == v1::UNKNOWN_TOPIC_OR_PARTITION;
    session_.Run([&] {
      for (const client::Consumer::Assignment& assignment : assigned_) {
        const client::TopicPartition& partition = assignment.partition;
        if (!consumer_.HasFailed(partition) || !failed_.insert(partition).second) continue;
        if (deleted) topics_.erase(partition.topic);
      }
      if (deleted) RemovePartitionsOfDeletedTopics();
    });
  }

  void RemovePartitionsOfDeletedTopics() {
    const auto is_deleted = [this](const client::TopicPartition& partition) {
      return !topics_.contains(partition.topic);
    };
    std::erase_if(assigned_, [&](const auto& a) { return is_deleted(a.partition); });
    std::erase_if(failed_, is_deleted);
    consumer_.Assign(assigned_);
  }

  // Returns true if no partition can be read any more, and no other one can appear.
  bool IsNothingLeft() {
    if (finder_) return false;
    if (topics_.empty()) return true;
    return session_.Run([this] {
      if (StartsAtMarks() && marks_.pending()) return false;
      return std::all_of(assigned_.begin(), assigned_.end(), [this](const auto& assignment) {
        return consumer_.HasFailed(assignment.partition);
      });
    });
  }

  // Reports once which partitions could not be reached at the start of the command. Their records
  // are printed as soon as a leader serves them; until then the user must know that they are
  // missing.
  void WarnOfUnreadable() {
    if (arguments_.exit_at_end || warned_) return;
    UnreadPartitions unreadable;
    warned_ = session_.Run([&] {
      unreadable = marks_.failed();
      return !marks_.pending();
    });
    if (!warned_ || unreadable.empty()) return;
    output_.EndProgress();
    ReportUnread(globals_, unreadable, "its records will be printed once it has a leader");
  }

  // Reads new partitions and topics from their beginning, because all their records are newer than
  // the start of the command.
  void AddNewPartitions() {
    // Does nothing if the user has selected partitions or a start offset, or if the command reads
    // only up to the current end.
    if (!arguments_.partitions.empty() || arguments_.offset || arguments_.exit_at_end) return;
    if (session_.clock().Now() < add_partitions_at_ + kTopicCheckInterval) return;
    AddNewTopics();
    std::vector<std::string> names;
    for (const auto& [topic, count] : topics_) names.push_back(topic);
    const size_t before = assigned_.size();
    for (const auto& [topic, partitions] : session_.PartitionsOf(consumer_, names, kLookTimeout)) {
      // If the lookup fails, the command reads the known partitions until the next lookup.
      if (!partitions.ok()) continue;
      for (size_t& i = topics_[topic]; i < partitions->size(); ++i) {
        AddPartition({topic, (*partitions)[i]}, client::StartAt::Earliest());
      }
    }
    add_partitions_at_ = session_.clock().Now();
    if (assigned_.size() > before) session_.Run([this] { consumer_.Assign(assigned_); });
  }

  void AddNewTopics() {
    if (!finder_) return;
    const auto topics = finder_->Find();
    if (!topics.ok()) return;
    for (const std::string& topic : *topics) topics_.emplace(topic, 0);
  }

  const Globals& globals_;
  DataSession& session_;
  client::Consumer& consumer_;
  const ConsumeArguments& arguments_;
  // The partitions that existed at the start of the command.
  const Partitions partitions_;
  const StopSignal stop_;
  RecordOutput output_;
  // Set if the command reads new topics that match a pattern.
  std::optional<TopicFinder> finder_;
  // The topics that the command reads, with the number of their known partitions.
  std::map<std::string, size_t> topics_;
  std::vector<client::Consumer::Assignment> assigned_;
  EndMarks marks_;
  // The partitions of `marks_` that the command has started to read.
  std::set<client::TopicPartition> marked_;
  bool all_marks_assigned_ = false;
  // With --tail: the partitions in which the command still looks for the first record to print.
  std::map<client::TopicPartition, TailSearch> searches_;
  // With --exit-at-end: where the command stops in each partition.
  std::map<client::TopicPartition, Offset> ends_;
  // Partitions that cannot be read any more, for a reason that the command has reported.
  std::set<client::TopicPartition> failed_;
  UnreadPartitions unread_;
  UnreadableSummary unreadable_;
  LoginRetry login_retry_{session_.timeout(), std::cerr};
  int64_t left_;
  MonotonicTime last_record_at_;
  MonotonicTime add_partitions_at_;
  bool warned_ = false;
  // True if the command has printed all records that the options select.
  bool done_ = false;
};

client::ResetPolicy ResetOf(const ConsumeArguments& arguments) {
  // If the offset from --offset does not exist, the command must fail and not read elsewhere.
  if (arguments.offset) return client::ResetPolicy::kNone;
  const bool reads_old = arguments.from_beginning || arguments.since_ms;
  return reads_old ? client::ResetPolicy::kEarliest : client::ResetPolicy::kLatest;
}

// Finds the partitions to read. Reports an error and returns its exit code if there is none.
int FindPartitions(const Globals& globals, DataSession& session, const ConsumeArguments& arguments,
                   Partitions& found) {
  const auto topics =
      FindTopics(session.access(), session.timeout(), arguments.topics, arguments.pattern);
  if (!topics.ok()) return Report(topics.status());
  for (const auto& [topic, all] :
       session.PartitionsOf(session.consumer(), *topics, session.timeout())) {
    const auto chosen = all.ok() ? ChoosePartitions(topic, *all, arguments.partitions) : all;
    if (!chosen.ok()) return ReportTopicError(globals, topic, chosen.status());
    for (const PartitionIndex partition : *chosen) found.push_back({topic, partition});
  }
  return kDone;
}

}  // namespace

int ConsumePartitions(const Globals& globals, const ConsumeArguments& arguments) {
  return WithDataSession(globals, [&](DataSession& session) -> int {
    const auto missed = std::make_shared<MissedRecords>();
    client::Consumer& consumer =
        session.MakeConsumer(ResetOf(arguments), kTopicCheckInterval, !arguments.uncommitted,
                             arguments.rack, std::bind_front(&MissedRecords::Add, missed));
    Partitions partitions;
    const int exit_code = FindPartitions(globals, session, arguments, partitions);
    if (exit_code != kDone) return exit_code;
    const int result =
        ConsumeRun(globals, session, consumer, arguments, std::move(partitions)).Run();
    const absl::Status complete = missed->ToStatus();
    return result == kDone && arguments.exit_at_end && !complete.ok() ? Report(complete) : result;
  });
}

}  // namespace conclave::tools
