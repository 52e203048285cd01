#include "broker/link/tcp/tcp_source_network.h"

#include <functional>

#include "broker/link/tcp/source_stream.h"

namespace conclave::link {

std::unique_ptr<Stream> TcpSourceNetwork::Connect(const std::string& endpoint,
                                                  const v1::LinkLogin& login, Executor& executor,
                                                  StreamHandler* handler) {
  constexpr size_t kResolvers = 4;
  const size_t index = std::hash<std::string>()(endpoint) % kResolvers;
  const ThreadExecutor::Options options = {.name = "link-resolve"};
  MutexLock lock(mutex_);
  SocketPoller& poller = pollers_.try_emplace(&executor, executor).first->second;
  Executor& resolver = resolvers_.try_emplace(index, clock_, options).first->second;
  auto stream = std::make_unique<SourceStream>(executor, poller, *handler);
  stream->Open(endpoint, login, resolver);
  return stream;
}

uint64_t TcpSourceNetwork::ReceivedBytes(const Stream& stream) const {
  return static_cast<const SourceStream&>(stream).received_bytes();
}

}  // namespace conclave::link
