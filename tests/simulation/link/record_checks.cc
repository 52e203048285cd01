#include "tests/simulation/link/record_checks.h"

#include <algorithm>
#include <map>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/network/rpc/fetch_methods.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/records.pb.h"
#include "tests/simulation/link/site_history.h"

namespace conclave::link_sim {
namespace {

using ReadRecords = std::map<Offset, v1::Record>;

ReadRecords ReadCommitted(Site& site, const Place& place, Offset from) {
  v1::FetchRequest request;
  request.set_decode(true);
  request.set_read_committed(true);
  request.set_max_wait_ms(500);
  v1::FetchPartition& asked = *request.add_partitions();
  asked.set_topic(place.topic);
  asked.set_partition(place.partition);
  asked.set_offset(from.value());
  ReadRecords records;
  site.Await(place.text() + " cannot be read to its end", [&] {
    while (Offset(asked.offset()) < site.history().LogOf(place).end) {
      const auto response = site.Ask(fetch_methods::kFetch, request,
                                     site.cluster().LeaderOf(place.topic, place.partition));
      if (!response.ok()) return Describe(response.status());
      const v1::FetchPartitionResult& result = response->partitions(0);
      if (result.next_offset() <= asked.offset()) return result.ShortDebugString();
      for (const v1::Record& record : result.records()) records[Offset(record.offset())] = record;
      asked.set_offset(result.next_offset());
    }
    return std::string();
  });
  return records;
}

void KeepLatestValues(ReadRecords& records) {
  std::map<std::string, Offset> latest;
  for (const auto& [offset, record] : records) latest[record.key()] = offset;
  std::erase_if(records, [&](const auto& entry) {
    return !entry.second.has_value() || latest[entry.second.key()] != entry.first;
  });
}

void CheckReturns(Site& site, const Place& place, const ReadRecords& own,
                  const ReadRecords& of_other) {
  for (const auto& [offset, record] : of_other) {
    if (own.contains(offset) && own.at(offset).SerializeAsString() == record.SerializeAsString())
      continue;
    return site.Check(place.text() +
                      " lacks a record of the other cluster: " + record.ShortDebugString());
  }
}

}  // namespace

void AwaitDecided(Site& site, const Place& place, Offset end) {
  site.Await("a transaction stays open", [&] {
    for (const auto& [offset, record] : site.history().LogOf(place).committed.records()) {
      if (!record.decided_at && offset < end && offset >= site.history().DeletedBelow(place))
        return "offset " + ToString(offset) + " of " + place.text() + " has no marker";
    }
    return std::string();
  });
}

void CheckStoredRecords(Site& site) {
  for (const Place& place : site.history().Places()) {
    AwaitDecided(site, place, site.history().LogOf(place).end);
    const Offset start = site.history().DeletedBelow(place);
    const ReadRecords read = ReadCommitted(site, place, start);
    const auto& committed = site.history().LogOf(place).committed;
    const bool is_compacted = site.history().IsCompacted(place);
    for (const auto& [offset, record] : committed.records()) {
      if (offset < start || record.counts == read.contains(offset)) continue;
      if (record.counts && is_compacted && (!record.value || committed.IsReplaced(offset)))
        continue;
      return site.Check(place.text() + (record.counts ? " has lost the" : " returns an aborted") +
                        " record at " + ToString(offset));
    }
  }
}

void CheckSameRecords(LinkOperator& link) {
  Site& source = link.source();
  for (const Place& place : source.history().Places())
    AwaitDecided(source, place, source.history().LogOf(place).end);
  link.AwaitCaughtUp();
  for (const Place& place : source.history().Places()) {
    const Offset start =
        std::max(source.history().DeletedBelow(place), link.copy().history().DeletedBelow(place));
    ReadRecords original = ReadCommitted(source, place, start);
    ReadRecords copied = ReadCommitted(link.copy(), place, start);
    if (source.history().IsCompacted(place)) {
      KeepLatestValues(original);
      KeepLatestValues(copied);
    }
    CheckReturns(link.copy(), place, copied, original);
    CheckReturns(source, place, original, copied);
    source.coverage().Count("records read from both clusters", original.size());
  }
}

}  // namespace conclave::link_sim
