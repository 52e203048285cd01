#include "client/base/refusing_transport.h"

#include "common/base/executor/lifetime.h"

namespace conclave::client {
namespace {

class RefusedStream : public ClientStream {
 public:
  RefusedStream(const absl::Status& error, Executor& executor, StreamHandler* handler) {
    executor.Post(lifetime_.Guard([error, handler] { handler->OnClosed(error); }));
  }

  void Send(Buffer) override {}
  size_t pending_bytes() const override { return 0; }
  void SetReading(bool) override {}
  void HalfClose() override {}

 private:
  Lifetime lifetime_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Server>> RefusingTransport::Listen(const std::string&,
                                                                  std::vector<ServerMethod>,
                                                                  const ServerOptions&) {
  return error_;
}

std::unique_ptr<ClientStream> RefusingTransport::OpenStream(const std::string&, const std::string&,
                                                            const CallOptions&, Executor& executor,
                                                            StreamHandler* handler) {
  return std::make_unique<RefusedStream>(error_, executor, handler);
}

void RefusingTransport::Call(const std::string&, const std::string&, Buffer, const CallOptions&,
                             Executor& executor, CallDone done) {
  executor.Post([error = error_, done = std::move(done)]() mutable { done(error); });
}

}  // namespace conclave::client
