#include "tests/bench/ceilings/link.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <cstring>
#include <vector>

namespace conclave::bench {
namespace {

// Sends each message after its length. The caller must not have two messages in flight.
class SocketLink : public Link {
 public:
  explicit SocketLink(int fd) : fd_(fd) {
    const int on = 1;
    PCHECK(setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0);
  }
  ~SocketLink() override { close(fd_); }

  void Send(const std::string& message) override {
    const uint32_t size = static_cast<uint32_t>(message.size());
    const std::string frame = std::string(reinterpret_cast<const char*>(&size), 4) + message;
    PCHECK(write(fd_, frame.data(), frame.size()) == static_cast<ssize_t>(frame.size()));
  }

  void Receive(std::string& message) override {
    uint32_t size = 0;
    for (size_t filled = 0; filled < 4 + size_t{size};) {
      const ssize_t bytes = read(fd_, buffer_.data() + filled, buffer_.size() - filled);
      PCHECK(bytes > 0) << "the other process has closed its socket";
      filled += static_cast<size_t>(bytes);
      if (filled >= 4) std::memcpy(&size, buffer_.data(), 4);
    }
    message.assign(buffer_, 4, size);
  }

 private:
  const int fd_;
  std::string buffer_ = std::string(4 << 20, '\0');
};

class GrpcLink : public Link {
 public:
  void Send(const std::string& message) override {
    const grpc::Slice slice(message);
    writer_->Write(grpc::ByteBuffer(&slice, 1), this);
    Await();
  }

  void Receive(std::string& message) override {
    grpc::ByteBuffer buffer;
    reader_->Read(&buffer, this);
    Await();
    std::vector<grpc::Slice> slices;
    CHECK(buffer.Dump(&slices).ok());
    message.clear();
    for (const grpc::Slice& slice : slices) message.append(slice.begin(), slice.end());
  }

 protected:
  // Waits for the only operation in flight.
  void Await() {
    void* tag = nullptr;
    bool ok = false;
    CHECK(queue_->Next(&tag, &ok) && ok) << "the other process has closed its stream";
  }

  std::unique_ptr<grpc::CompletionQueue> queue_;
  grpc::internal::AsyncReaderInterface<grpc::ByteBuffer>* reader_ = nullptr;
  grpc::internal::AsyncWriterInterface<grpc::ByteBuffer>* writer_ = nullptr;
};

// The process is killed in the end, so this class has no orderly shutdown.
class GrpcServerLink : public GrpcLink {
 public:
  explicit GrpcServerLink(const std::function<void(int)>& report_port) {
    grpc::ServerBuilder builder;
    int port = 0;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
    builder.RegisterAsyncGenericService(&service_);
    std::unique_ptr<grpc::ServerCompletionQueue> queue = builder.AddCompletionQueue();
    server_ = builder.BuildAndStart();
    CHECK(server_ != nullptr) << "cannot start a gRPC server on the loopback interface";
    service_.RequestCall(&context_, &stream_, queue.get(), queue.get(), this);
    queue_ = std::move(queue);
    reader_ = &stream_;
    writer_ = &stream_;
    report_port(port);
    Await();
  }

 private:
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::Server> server_;
  grpc::GenericServerContext context_;
  grpc::GenericServerAsyncReaderWriter stream_{&context_};
};

class GrpcClientLink : public GrpcLink {
 public:
  explicit GrpcClientLink(int port) {
    grpc::ChannelArguments arguments;
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    // The probes for the size of the window would be additional messages.
    arguments.SetInt(GRPC_ARG_HTTP2_BDP_PROBE, 0);
    grpc::GenericStub stub(grpc::CreateCustomChannel(
        "127.0.0.1:" + std::to_string(port), grpc::InsecureChannelCredentials(), arguments));
    queue_ = std::make_unique<grpc::CompletionQueue>();
    stream_ = stub.PrepareCall(&context_, "/conclave.bench.Ceilings/Replicate", queue_.get());
    reader_ = stream_.get();
    writer_ = stream_.get();
    stream_->StartCall(this);
    Await();
  }

 private:
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_;
};

sockaddr_in LoopbackAddress(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

}  // namespace

std::unique_ptr<Link> AcceptLink(Transport transport, const std::function<void(int)>& report_port) {
  if (transport == Transport::kGrpcStream) return std::make_unique<GrpcServerLink>(report_port);
  sockaddr_in address = LoopbackAddress(0);
  socklen_t size = sizeof(address);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  PCHECK(bind(listener, reinterpret_cast<sockaddr*>(&address), size) == 0);
  PCHECK(listen(listener, 1) == 0);
  PCHECK(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  report_port(ntohs(address.sin_port));
  const int fd = accept(listener, nullptr, nullptr);
  PCHECK(fd >= 0);
  close(listener);
  return std::make_unique<SocketLink>(fd);
}

std::unique_ptr<Link> ConnectLink(Transport transport, int port) {
  if (transport == Transport::kGrpcStream) return std::make_unique<GrpcClientLink>(port);
  const sockaddr_in address = LoopbackAddress(port);
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  PCHECK(connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0);
  return std::make_unique<SocketLink>(fd);
}

}  // namespace conclave::bench
