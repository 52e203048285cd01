#include "tests/simulation/cluster/transactions/transaction_ledger.h"

#include <algorithm>

#include "common/data/record/batch_reader.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::cluster_sim {

TransactionLedger::TransactionLedger(Cluster& cluster, const std::string& topic)
    : cluster_(cluster), topic_(cluster.IdOf(topic, 0).topic) {
  cluster_.SetBatchObserver(
      [this](const PartitionId& id, const BatchHeader& header, const Buffer& batch) {
        if (id.topic == topic_) Add(id.index, header, batch);
      });
}

void TransactionLedger::Add(PartitionIndex partition, const BatchHeader& header,
                            const Buffer& batch) {
  if (const auto marker = MarkerOf(header)) {
    for (Entry& entry : entries_) {
      if (entry.partition == partition && entry.producer == header.producer_id &&
          entry.outcome == Outcome::kOpen)
        entry.outcome = marker->is_commit ? Outcome::kCommitted : Outcome::kAborted;
    }
    return;
  }
  auto reader = BatchReader::Open(batch);
  for (RecordView record; reader->Next(record).value();)
    entries_.push_back(
        {partition, record.offset, header.producer_id, std::string(record.value.value())});
}

TransactionLedger::Skip TransactionLedger::CheckSkip(const client::ConsumerEvent& event) {
  cluster_.CheckDeletedBelow({topic_, event.partition.partition}, event.to);
  return {event.partition.partition, event.from, event.to};
}

std::vector<std::string> TransactionLedger::CommittedIn(const std::vector<Skip>& skips) const {
  std::vector<std::string> values;
  for (const Entry& entry : entries_) {
    const auto covers = [&entry](const Skip& skip) {
      return skip.partition == entry.partition && skip.from <= entry.offset &&
             entry.offset < skip.to;
    };
    if (entry.outcome == Outcome::kCommitted && std::ranges::any_of(skips, covers))
      values.push_back(entry.value);
  }
  return values;
}

bool TransactionLedger::AgreesWith(PartitionIndex partition, const log::PartitionLog& log) const {
  return std::ranges::all_of(entries_, [&](const Entry& entry) {
    if (entry.partition != partition || entry.offset < log.log_start()) return true;
    const auto covers = [&entry](const auto& aborted) {
      return aborted.producer == entry.producer && aborted.first_offset <= entry.offset &&
             entry.offset < aborted.marker;
    };
    return std::ranges::any_of(log.transactions().contents().aborted, covers) ==
           (entry.outcome == Outcome::kAborted);
  });
}

}  // namespace conclave::cluster_sim
