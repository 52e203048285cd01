#ifndef CONCLAVE_CLIENT_CONSUMER_CONSUMER_CONTEXT_H_
#define CONCLAVE_CLIENT_CONSUMER_CONSUMER_CONTEXT_H_

#include <functional>
#include <utility>

#include "client/consumer/consumer_options.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// The options and the services that the parts of one Consumer share. Use it on the executor. The
// transport and the executor must outlive it.
struct ConsumerContext {
  ConsumerContext(ConsumerOptions its_options, Transport& its_transport, Executor& its_executor,
                  const Random& seed, std::function<void()> on_change)
      : options(std::move(its_options)),
        transport(its_transport),
        executor(its_executor),
        random(seed.Fork("consumer")),
        wake(std::move(on_change)),
        metadata({.bootstrap = options.bootstrap, .max_age = options.metadata_max_age}, transport,
                 executor, seed, wake) {}

  MonotonicTime Now() const { return executor.clock().Now(); }
  void Report(const ConsumerEvent& event) const {
    if (options.on_event) options.on_event(event);
  }

  const ConsumerOptions options;
  Transport& transport;
  Executor& executor;
  Random random;
  // Schedules the consumer's next step, which runs after the current task.
  const std::function<void()> wake;
  MetadataCache metadata;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_CONSUMER_CONTEXT_H_
