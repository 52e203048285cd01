#include "tests/rounds/load.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::rounds {
namespace {

constexpr char kGroup[] = "members";
// Records in flight of one producer. Enough to fill batches while a request is in flight.
constexpr size_t kUnderWay = 64;
// Longer than any outage in a round.
constexpr Duration kDeliveryTimeout = Duration::Seconds(120);

}  // namespace

void Record::Polled(std::string_view process, const client::PartitionRecords& records,
                    history::Time invoke, std::string_view group) {
  auto poll = Completed<history::Poll>(process, invoke);
  poll.key = KeyOf(records.partition.partition.value());
  if (!group.empty()) poll.group = NameOf(group);
  poll.records.reserve(records.records.size());
  for (const RecordView& record : records.records) {
    poll.records.push_back({record.offset.value(), std::string(record.value.value_or("null"))});
  }
  Add(std::move(poll));
}

// --- Sender

Sender::Sender(Environment environment, int number, const Random& random)
    : environment_(std::move(environment)),
      number_(number),
      process_("producer-" + std::to_string(number)),
      random_(random.Fork("sender")) {
  client::ProducerOptions options;
  options.bootstrap = environment_.bootstrap;
  options.delivery_timeout = kDeliveryTimeout;
  options.request_timeout = Duration::Seconds(5);
  producer_ = std::make_unique<client::Producer>(options, environment_.transport,
                                                 environment_.executor, random.Fork("producer"));
}

void Sender::Start() {
  running_ = true;
  Fill();
}

void Sender::Fill() {
  filling_soon_ = false;
  while (running_ && open_ < kUnderWay) SendOne();
}

void Sender::SendOne() {
  client::ProducerRecord record;
  record.topic = environment_.record.topic();
  record.partition = PartitionIndex(
      static_cast<int32_t>(random_.Below(static_cast<uint64_t>(environment_.partitions))));
  record.value = std::to_string(number_) + "/" + std::to_string(++last_value_);
  auto send = environment_.record.Begin<history::Send>(process_);
  send.key = environment_.record.KeyOf(record.partition->value());
  send.value = *record.value;
  const size_t place = environment_.record.Add(std::move(send));
  ++open_;
  const absl::Status taken = producer_->Send(
      record, [this, place](const client::Delivery& delivery) { Delivered(place, delivery); });
  if (!taken.ok()) Delivered(place, {.status = taken, .partition = {}});
}

void Sender::Delivered(size_t place, const client::Delivery& delivery) {
  --open_;
  history::Send& sent = environment_.record.At<history::Send>(place);
  sent.complete = environment_.record.Now();
  if (delivery.status.ok()) {
    ++acknowledged_;
    sent.outcome = history::Outcome::kOk;
    sent.offset = delivery.offset.value();
  } else {
    ++failed_;
    if (!delivery.outcome_unknown()) sent.outcome = history::Outcome::kFail;
  }
  if (!std::exchange(filling_soon_, true)) environment_.executor.Post([this] { Fill(); });
}

// --- Reader

Reader::Reader(Environment environment, std::string process, const Random& random)
    : environment_(std::move(environment)),
      process_(std::move(process)),
      next_(static_cast<size_t>(environment_.partitions)) {
  client::ConsumerOptions options;
  options.bootstrap = environment_.bootstrap;
  options.reset = client::ResetPolicy::kNone;
  options.final_error_timeout = kDeliveryTimeout;
  options.on_event = [this](const client::ConsumerEvent& event) {
    if (event.kind != client::ConsumerEvent::Kind::kTrouble) trouble_ = Describe(event.status);
  };
  consumer_ = std::make_unique<client::Consumer>(options, environment_.transport,
                                                 environment_.executor, random.Fork("reader"));
}

void Reader::Start() {
  std::vector<client::Consumer::Assignment> all;
  for (int i = 0; i < environment_.partitions; ++i) {
    all.push_back(
        {{environment_.record.topic(), PartitionIndex(i)}, client::StartAt::At(Offset(0))});
  }
  consumer_->Assign(all);
  Poll();
}

void Reader::Poll() {
  const history::Time invoke = environment_.record.Now();
  consumer_->Poll(1000, environment_.executor.clock().Now() + Duration::Seconds(1),
                  [this, invoke](client::Consumer::PollResult result) {
                    if (!result.ok()) {
                      trouble_ = Describe(result.status());
                      return;
                    }
                    for (const client::PartitionRecords& records : *result) {
                      environment_.record.Polled(process_, records, invoke, "");
                      next_[static_cast<size_t>(records.partition.partition.value())] =
                          records.next.value();
                    }
                    environment_.executor.Post([this] { Poll(); });
                  });
}

// --- Member

Member::Member(Environment environment, int number, const Random& random)
    : environment_(std::move(environment)),
      process_("member-" + std::to_string(number)),
      shares_(static_cast<size_t>(environment_.partitions)),
      last_message_(environment_.record.Now()) {
  for (Share& share : shares_) share.free = last_message_;
  client::GroupConsumerOptions options;
  options.consumer.bootstrap = environment_.bootstrap;
  options.consumer.reset = client::ResetPolicy::kEarliest;
  options.consumer.final_error_timeout = kDeliveryTimeout;
  options.consumer.on_event = [this](const client::ConsumerEvent& event) {
    const bool began =
        event.kind == client::ConsumerEvent::Kind::kReset && event.from == Offset(-1);
    if (!began && event.kind != client::ConsumerEvent::Kind::kTrouble)
      trouble_ = Describe(event.status);
  };
  options.group = kGroup;
  options.auto_commit = false;
  options.on_event = [this](const client::GroupEvent& event) { OnEvent(event); };
  consumer_ = std::make_unique<client::GroupConsumer>(options, environment_.transport,
                                                      environment_.executor, random.Fork("member"));
}

void Member::Start() {
  consumer_->Subscribe({environment_.record.topic()});
  Poll();
}

void Member::OnEvent(const client::GroupEvent& event) {
  if (event.kind == client::GroupEvent::Kind::kTrouble) return;
  const bool assigned = event.kind == client::GroupEvent::Kind::kAssigned;
  for (const client::TopicPartition& partition : event.partitions) {
    if (assigned) {
      TakenUp(partition.partition.value());
      continue;
    }
    Share& share = shares_[static_cast<size_t>(partition.partition.value())];
    share.owned = false;
    share.free = environment_.record.Now();
  }
  if (event.kind == client::GroupEvent::Kind::kLost) {
    last_message_ = environment_.record.Now();
    return;
  }
  RecordAssignment();
}

void Member::TakenUp(int partition) {
  Record& record = environment_.record;
  Share& share = shares_[static_cast<size_t>(partition)];
  const auto committed = consumer_->LastCommitted({record.topic(), PartitionIndex(partition)});
  share.owned = true;
  ++share.ownerships;
  share.received = share.committed = committed ? committed->value() : -1;
  auto read = record.Completed<history::CommittedRead>(process_, share.free);
  read.group = record.NameOf(kGroup);
  read.key = record.KeyOf(partition);
  read.offset = share.committed;
  record.Add(std::move(read));
  auto position = record.Completed<history::Position>(process_, record.Now());
  position.key = record.KeyOf(partition);
  position.group = record.NameOf(kGroup);
  position.from = committed ? committed->value() : 0;
  record.Add(std::move(position));
  // The offset where the member begins may be committed, too.
  if (!committed) MayCommit(partition, 0);
}

void Member::RecordAssignment() {
  if (consumer_->member_epoch() <= 0) return;
  Record& record = environment_.record;
  auto assignment = record.Completed<history::Assignment>(process_, last_message_);
  assignment.group = record.NameOf(kGroup);
  assignment.member = record.NameOf(consumer_->member_id());
  assignment.epoch = consumer_->member_epoch();
  for (const client::TopicPartition& owned : consumer_->Owned()) {
    assignment.keys.push_back(record.KeyOf(owned.partition.value()));
  }
  record.Add(std::move(assignment));
}

void Member::Poll() {
  const history::Time invoke = environment_.record.Now();
  consumer_->Poll(500, environment_.executor.clock().Now() + Duration::Milliseconds(200),
                  [this, invoke](client::Consumer::PollResult result) {
                    if (!result.ok()) {
                      trouble_ = Describe(result.status());
                      return;
                    }
                    for (const client::PartitionRecords& part : *result) {
                      environment_.record.Polled(process_, part, invoke, kGroup);
                      shares_[static_cast<size_t>(part.partition.partition.value())].received =
                          part.next.value();
                    }
                    environment_.executor.Post([this] { CommitOrPoll(); });
                  });
}

size_t Member::MayCommit(int partition, int64_t offset) {
  auto commit = environment_.record.Begin<history::Commit>(process_);
  commit.group = environment_.record.NameOf(kGroup);
  commit.key = environment_.record.KeyOf(partition);
  commit.offset = offset;
  return environment_.record.Add(std::move(commit));
}

void Member::CommitOrPoll() {
  std::vector<Committing> commits;
  for (size_t i = 0; i < shares_.size(); ++i) {
    const Share& share = shares_[i];
    if (!share.owned || share.received == share.committed) continue;
    const size_t place = MayCommit(static_cast<int>(i), share.received);
    commits.push_back({place, i, share.ownerships, share.received});
  }
  if (commits.empty()) return Poll();
  consumer_->Commit([this, commits = std::move(commits)](const absl::Status& status) {
    CommitDone(commits, status);
  });
}

void Member::CommitDone(const std::vector<Committing>& commits, const absl::Status& status) {
  for (const Committing& one : commits) {
    Share& share = shares_[one.partition];
    // The partition may have been revoked since the commit was sent.
    if (!status.ok() || !share.owned || share.ownerships != one.ownerships) continue;
    history::Commit& commit = environment_.record.At<history::Commit>(one.place);
    commit.outcome = history::Outcome::kOk;
    commit.complete = environment_.record.Now();
    share.committed = one.offset;
  }
  environment_.executor.Post([this] { Poll(); });
}

}  // namespace conclave::rounds
