#ifndef CONCLAVE_COMMON_BASE_EXECUTOR_LIFETIME_H_
#define CONCLAVE_COMMON_BASE_EXECUTOR_LIFETIME_H_

#include <memory>
#include <utility>

namespace conclave {

// Disables callbacks when their owner is destroyed. An object that may be destroyed while its
// executor runs declares a Lifetime as its last member, and wraps its callbacks with Guard(). The
// object must be destroyed on the executor that runs the callbacks. Other threads may hold and post
// them.
class Lifetime {
 public:
  Lifetime() = default;
  Lifetime(const Lifetime&) = delete;
  Lifetime& operator=(const Lifetime&) = delete;

  // Returns a callable that runs `task`, or does nothing if this Lifetime has been destroyed.
  template <class Task>
  auto Guard(Task task) const {
    return [alive = Watch(), task = std::move(task)](auto&&... args) mutable {
      if (!alive.expired()) task(std::forward<decltype(args)>(args)...);
    };
  }

  // Returns a token that expires with this Lifetime. Use it in a callback that must return a value,
  // or after a call that may have destroyed the owner.
  std::weak_ptr<const void> Watch() const { return alive_; }

 private:
  const std::shared_ptr<const void> alive_ = std::make_shared<char>();
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_EXECUTOR_LIFETIME_H_
