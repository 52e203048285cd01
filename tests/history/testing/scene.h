#ifndef CONCLAVE_TESTS_HISTORY_TESTING_SCENE_H_
#define CONCLAVE_TESTS_HISTORY_TESTING_SCENE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/random/random.h"
#include "tests/history/history.h"

namespace conclave::history {

// Finds places in a generated history that a mutation can change. Do not use it after adding
// operations.
class Scene {
 public:
  explicit Scene(History& history);

  // A record of a poll.
  struct Place {
    Poll* poll = nullptr;
    size_t index = 0;

    Record& record() const { return poll->records[index]; }
    // Returns true if the record has at least two neighbours on each side within the poll.
    bool IsInside() const { return index >= 2 && index + 3 <= poll->records.size(); }
  };

  // A record that is still in the log at the end, and what is known about it.
  struct Found {
    KeyIndex key = KeyIndex::kNone;
    int64_t offset = 0;
    Record* read = nullptr;
    FinalRead* final_read = nullptr;
    Send* sent = nullptr;
    std::vector<Place> polled;

    bool IsAcknowledged() const {
      return sent->outcome == Outcome::kOk && sent->acks == Acks::kAll;
    }
    // Returns true if the record must exist exactly once.
    bool IsSafe() const { return IsAcknowledged() && sent->idempotent; }
    // Returns true if another poll with this record had ended before `poll` began.
    bool WasShownBefore(const Poll& poll) const;
  };

  // The records of logs from which nothing is removed, sorted by log and offset.
  std::vector<Found>& records() { return records_; }
  // Returns nullptr if there is no such record.
  Found* At(KeyIndex key, int64_t offset);

  // Returns the polls of a process on a log, in order.
  std::vector<Poll*> PollsOf(Name process, KeyIndex key);
  // Returns the previous poll of the same process on the same log, or nullptr if there is none, or
  // if the process changed its position after it.
  Poll* Before(const Poll& poll);

 private:
  History& history_;
  std::vector<Found> records_;
  std::map<std::pair<KeyIndex, int64_t>, size_t> places_;
};

// Returns a random element for which `pass` returns true, or nullptr.
template <class T>
T* AnyOf(std::vector<T>& all, Random& random, const std::function<bool(T&)>& pass) {
  std::vector<T*> passed;
  for (T& one : all) {
    if (pass(one)) passed.push_back(&one);
  }
  return passed.empty() ? nullptr : passed[random.Below(passed.size())];
}

template <class T>
void Remove(History& history, const T& operation) {
  std::vector<T>& all = history.Of<T>();
  all.erase(all.begin() + (&operation - all.data()));
}

}  // namespace conclave::history

#endif  // CONCLAVE_TESTS_HISTORY_TESTING_SCENE_H_
