#ifndef CONCLAVE_TESTS_BENCH_CEILINGS_LINK_H_
#define CONCLAVE_TESTS_BENCH_CEILINGS_LINK_H_

#include <functional>
#include <memory>
#include <string>

namespace conclave::bench {

enum class Transport { kSocket, kGrpcStream };

// A connection on the loopback interface that carries messages. Every call blocks and does its work
// on the calling thread. An error ends the process.
class Link {
 public:
  virtual ~Link() = default;
  virtual void Send(const std::string& message) = 0;
  virtual void Receive(std::string& message) = 0;
};

// Listens on a free port, reports that port, and waits for one connection.
std::unique_ptr<Link> AcceptLink(Transport transport, const std::function<void(int)>& report_port);
std::unique_ptr<Link> ConnectLink(Transport transport, int port);

}  // namespace conclave::bench

#endif  // CONCLAVE_TESTS_BENCH_CEILINGS_LINK_H_
