#ifndef CONCLAVE_CLIENT_BASE_CLIENT_RUNTIME_H_
#define CONCLAVE_CLIENT_BASE_CLIENT_RUNTIME_H_

#include <sys/types.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/random/entropy.h"
#include "common/base/random/random.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// The objects that an asynchronous client needs: a clock, an executor with its own thread, a gRPC
// transport, and random numbers.
//
// Thread-safe. Before the runtime is destroyed, the client must be destroyed on the executor.
//
// A child process of fork() cannot use Conclave's clients if a runtime existed at that moment,
// because the child lacks the threads of the runtime and of gRPC. It may destroy the runtime.
class ClientRuntime {
 public:
  // All clients of the runtime connect and log in as `config` says. By default that is the user's
  // credentials file, if there is one.
  explicit ClientRuntime(const absl::StatusOr<ClientConfig>& config = LoadClientConfig());
  ~ClientRuntime();

  // OK, or the INVALID_CONFIG that says why the credentials cannot be used. All requests then fail
  // with AUTHENTICATION_FAILED and the same text.
  const absl::Status& status() const { return status_; }
  // The bootstrap addresses from the ClientConfig; may be empty.
  const std::vector<std::string>& bootstrap() const { return bootstrap_; }

  Transport& transport() { return *parts_->transport; }
  ThreadExecutor& executor() { return parts_->executor; }
  const Random& random() const { return parts_->random; }

  // Returns true in a child process that cannot use this runtime.
  bool IsForked() const;
  // Returns INVALID_REQUEST if the calling thread would wait forever for the executor: if it runs a
  // callback of this runtime, or if IsForked() is true.
  absl::Status CheckCanWait() const;

  // Calls start(done) on the executor, and waits until done(result) is called. Returns the result.
  // Ends the process with a message if CheckCanWait() fails.
  template <class Result, class Start>
  Result Await(Start start) {
    DieUnlessCanWait();
    std::promise<Result> promise;
    std::future<Result> result = promise.get_future();
    executor().Post([start = std::move(start), promise = std::move(promise)]() mutable {
      start([promise = std::move(promise)](Result value) mutable {
        promise.set_value(std::move(value));
      });
    });
    return result.get();
  }

  // Runs a task on the executor and waits for its end, like Await().
  void Run(Executor::Task task) {
    Await<bool>([task = std::move(task)](auto done) mutable {
      task();
      done(true);
    });
  }

 private:
  struct Parts {
    // The transport must be destroyed first and the clock last.
    const SystemClock clock{};
    ThreadExecutor executor{clock, {.name = "client"}};
    std::unique_ptr<Transport> transport;
    const Random random{EntropySeed()};
  };

  void DieUnlessCanWait() const;

  // The process in which the threads run.
  const pid_t process_;
  std::unique_ptr<Parts> parts_;
  absl::Status status_;
  std::vector<std::string> bootstrap_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_CLIENT_RUNTIME_H_
