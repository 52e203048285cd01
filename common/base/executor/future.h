#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_H_

#include <glog/logging.h>

#include <coroutine>
#include <exception>
#include <memory>
#include <optional>
#include <utility>

#include "absl/functional/any_invocable.h"

namespace conclave {

// A value that arrives later. It comes from a Future::Promise, or from a coroutine that returns
// Future<T>. Such a coroutine starts at once, and can wait for other futures with `co_await`.
// Destroying the future destroys its coroutine, which must not be running then.
//
// Take the arguments of a coroutine by value, unless its caller awaits it at once.
//
// Not thread-safe; use a future and its promise on one executor.
template <class T>
class [[nodiscard]] Future {
  struct State {
    std::optional<T> value;
    absl::AnyInvocable<void()> on_ready;

    // Calls `on_ready`, which may destroy the future.
    [[gnu::noinline]] void Notify() {
      if (auto callback = std::exchange(on_ready, nullptr)) callback();
    }
  };

 public:
  class Promise {
   public:
    // Returns the future that receives the value. Call this only once.
    Future future() const { return Future(state_, nullptr); }
    // Sets the value, and resumes the coroutine that waits for the future, if there is one.
    void Set(T value) const {
      const std::shared_ptr<State> state = state_;
      state->value.emplace(std::move(value));
      state->Notify();
    }

   private:
    std::shared_ptr<State> state_ = std::make_shared<State>();
  };

  Future(Future&& other) noexcept
      : state_(std::move(other.state_)), coroutine_(std::exchange(other.coroutine_, nullptr)) {}
  Future& operator=(Future&&) = delete;
  ~Future() {
    if (state_ != nullptr) state_->on_ready = nullptr;
    if (coroutine_) coroutine_.destroy();
  }

  bool is_ready() const { return state_->value.has_value(); }
  // Calls `callback` when the value arrives. The future must not be ready yet.
  void OnReady(absl::AnyInvocable<void()> callback) { state_->on_ready = std::move(callback); }
  // Calls `done` with the value, at once if it is ready. The promise owns `done` from now on; use
  // Lifetime::Guard() to cancel it. For the future of a coroutine, use OnReady() instead: Then()
  // consumes the future, which would destroy the coroutine.
  void Then(absl::AnyInvocable<void(T)> done) && {
    CHECK(!coroutine_) << "a coroutine would end with this future";
    if (is_ready()) return done(Take());
    OnReady([state = state_.get(), done = std::move(done)]() mutable {
      done(*std::move(state->value));
    });
    state_.reset();
  }
  // Moves the value out. The future must be ready.
  T Take() { return std::move(*state_->value); }

  // --- Only the compiler uses the members below, to implement `co_await` and `co_return`.

  struct Awaiter {
    Future* future;

    bool await_ready() const { return future->is_ready(); }
    void await_suspend(std::coroutine_handle<> waiting) { future->OnReady(waiting); }
    T await_resume() { return future->Take(); }
  };
  Awaiter operator co_await() { return Awaiter{this}; }

  class promise_type {
    struct AtEnd : std::suspend_always {
      void await_suspend(std::coroutine_handle<promise_type> self) noexcept {
        self.promise().state_->Notify();
      }
    };

   public:
    promise_type() = default;
    Future get_return_object() {
      return Future(state_, std::coroutine_handle<promise_type>::from_promise(*this));
    }
    std::suspend_never initial_suspend() { return {}; }
    AtEnd final_suspend() noexcept { return {}; }
    void return_value(T value) { state_->value.emplace(std::move(value)); }
    void unhandled_exception() { std::terminate(); }

   private:
    std::shared_ptr<State> state_ = std::make_shared<State>();
  };

 private:
  Future(std::shared_ptr<State> state, std::coroutine_handle<> coroutine)
      : state_(std::move(state)), coroutine_(coroutine) {}

  std::shared_ptr<State> state_;
  std::coroutine_handle<> coroutine_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_FUTURE_H_
