#ifndef CONCLAVE_BROKER_LINK_TCP_TCP_SOURCE_NETWORK_H_
#define CONCLAVE_BROKER_LINK_TCP_TCP_SOURCE_NETWORK_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "broker/link/connection/source_network.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/mutex.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/tcp/socket_poller.h"

namespace conclave::link {

// Connects to sources with TCP and TLS. It starts its threads when it first needs them.
//
// Destroy it after its streams, when their executors have stopped but still exist.
class TcpSourceNetwork : public SourceNetwork {
 public:
  std::unique_ptr<Stream> Connect(const std::string& endpoint, const v1::LinkLogin& login,
                                  Executor& executor, StreamHandler* handler) override;
  uint64_t ReceivedBytes(const Stream& stream) const override;

 private:
  SystemClock clock_;
  Mutex mutex_;
  std::map<Executor*, SocketPoller> pollers_ ABSL_GUARDED_BY(mutex_);
  // The threads for DNS lookups. An endpoint always uses the same resolver thread, so that slow DNS
  // lookups of one host cannot block all threads.
  std::map<size_t, ThreadExecutor> resolvers_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TCP_TCP_SOURCE_NETWORK_H_
