#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_GROUP_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_GROUP_H_

#include <glog/logging.h>

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/executor/future.h"

namespace conclave {

// Waits for the results of several operations that run at the same time:
//
//   FutureGroup<absl::Status> closed;
//   for (Log& log : logs) log.Close(closed.Add());
//   closed.All().Then([](std::vector<absl::Status> results) { ... });  // or co_await closed.All()
//
// The callbacks own the state, so the group itself may be destroyed at any time. Not thread-safe.
template <class T>
class FutureGroup {
 public:
  // Returns the callback for one more result. It must be called at most once, possibly before
  // All().
  auto Add() {
    ++state_->missing;
    state_->results.emplace_back();
    return [state = state_, index = state_->results.size() - 1](T result) {
      CHECK(!state->results[index]) << "an operation has reported two results";
      state->results[index].emplace(std::move(result));
      state->CountDown();
    };
  }

  // Returns the results in the order of the calls of Add(). Call this once, after the last Add().
  Future<std::vector<T>> All() {
    const std::shared_ptr<State> state = std::move(state_);
    state->CountDown();
    return state->all.future();
  }

 private:
  struct State {
    void CountDown() {
      if (--missing > 0) return;
      std::vector<T> values;
      values.reserve(results.size());
      for (std::optional<T>& result : results) values.push_back(*std::move(result));
      all.Set(std::move(values));
    }

    // The number of missing results, plus 1 until All() is called.
    size_t missing = 1;
    std::vector<std::optional<T>> results;
    typename Future<std::vector<T>>::Promise all;
  };

  std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_GROUP_H_
