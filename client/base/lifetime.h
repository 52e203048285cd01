#ifndef CONCLAVE_CLIENT_BASE_LIFETIME_H_
#define CONCLAVE_CLIENT_BASE_LIFETIME_H_

#include <memory>
#include <utility>

namespace conclave::client {

// Prevents callbacks from running after their object was destroyed. An object declares a Lifetime
// as its last member, so that it is destroyed first, and wraps its callbacks with Guard(). The
// object must be destroyed on the executor that runs the callbacks.
class Lifetime {
 public:
  // Returns a callable that runs `task`, or does nothing if this Lifetime has been destroyed.
  template <class Task>
  auto Guard(Task task) const {
    return [alive = std::weak_ptr<char>(alive_), task = std::move(task)](auto&&... args) mutable {
      if (!alive.expired()) task(std::forward<decltype(args)>(args)...);
    };
  }

 private:
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_LIFETIME_H_
