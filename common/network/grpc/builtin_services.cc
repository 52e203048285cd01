#include "common/network/grpc/builtin_services.h"

#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/buffer/message_buffer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/reflection.h"
#include "conclave/v1/errors.pb.h"
#include "grpc/health/v1/health.pb.h"
#include "grpc/reflection/v1/reflection.pb.h"

namespace conclave {
namespace {

constexpr const char* kHealth = "grpc.health.v1.Health";
// The reflection service has a new and an old package name. Its messages are the same in both.
constexpr const char* kReflection[] = {"grpc.reflection.v1.ServerReflection",
                                       "grpc.reflection.v1alpha.ServerReflection"};

using HealthRequest = grpc::health::v1::HealthCheckRequest;
using HealthResponse = grpc::health::v1::HealthCheckResponse;

std::set<std::string> WithBuiltin(std::set<std::string> services) {
  services.insert(kHealth);
  services.insert(std::begin(kReflection), std::end(kReflection));
  return services;
}

}  // namespace

class BuiltinServices::Impl {
 public:
  Impl(std::set<std::string> services, const ServerOptions& options)
      : options_(options), services_(WithBuiltin(std::move(services))), reflection_(services_) {}
  // Stop the executor first, so that no task uses the streams while they are destroyed.
  ~Impl() { executor_.Stop(); }

  std::vector<ServerMethod> Methods() {
    std::vector<ServerMethod> methods;
    methods.push_back(Method<HealthRequest>(
        absl::StrCat("/", kHealth, "/Check"),
        [this](Open& open, const HealthRequest& request) { Check(*open.stream, request); }));
    methods.push_back(Method<HealthRequest>(
        absl::StrCat("/", kHealth, "/Watch"),
        [this](Open& open, const HealthRequest& request) { Watch(open, request); }));
    if (options_.tls != nullptr && !options_.accepts_plain_text) {
      for (ServerMethod& method : methods)
        method.accept = AnswerStrangersAtOnce(std::move(method.accept));
    }
    for (const char* service : kReflection) {
      methods.push_back(Method<grpc::reflection::v1::ServerReflectionRequest>(
          absl::StrCat("/", service, "/ServerReflectionInfo"),
          [this](Open& open, const grpc::reflection::v1::ServerReflectionRequest& request) {
            open.stream->Send(SerializeToBuffer(reflection_.Answer(request)));
            // If the client does not take its responses, read no more requests until it has.
            if (open.stream->pending_bytes() > 0) open.stream->SetReading(false);
          }));
      methods.back().accept = RequireLogin(std::move(methods.back().accept));
    }
    return methods;
  }

  void SetServing(bool serving) {
    executor_.Post([this, serving] {
      if (std::exchange(serving_, serving) == serving) return;
      for (auto& [open, owned] : open_) {
        if (open->watches && HasService(*open->watches)) SendHealth(*open->stream);
      }
    });
  }

 private:
  struct Open : StreamHandler {
    Open(Impl& services, std::unique_ptr<ServerStream> opened)
        : impl(services), stream(std::move(opened)) {}
    void OnMessage(Buffer message) override { on_message(*this, std::move(message)); }
    void OnDrained() override { stream->SetReading(true); }
    // A client of Watch sends one request, closes its side, and keeps listening. All other streams
    // end here.
    void OnHalfClose() override {
      if (!watches) stream->Finish(absl::OkStatus());
    }
    // Destroys this object.
    void OnClosed(absl::Status) override { impl.open_.erase(this); }

    Impl& impl;
    const std::unique_ptr<ServerStream> stream;
    std::function<void(Open&, Buffer)> on_message;
    // The service whose health the client watches; an empty name means the whole server. nullopt if
    // the client watches nothing.
    std::optional<std::string> watches;
  };

  template <class Request>
  ServerMethod Method(std::string name, std::function<void(Open&, const Request&)> take) {
    auto on_message = [name, take = std::move(take)](Open& open, const Buffer& message) {
      // These requests have only a name, and parsing can take many times their size.
      constexpr size_t kMaxBytes = 64 << 10;
      Request request;
      if (message.size() > kMaxBytes || !ParseFromBuffer(message, &request)) {
        return open.stream->Finish(MakeError(
            v1::INVALID_REQUEST, "the payload is not a valid request of ", name.substr(1)));
      }
      take(open, request);
    };
    return {std::move(name), &executor_,
            [this, on_message = std::move(on_message)](std::unique_ptr<ServerStream> stream) {
              auto open = std::make_unique<Open>(*this, std::move(stream));
              open->on_message = on_message;
              Open& kept = *open;
              open_.emplace(&kept, std::move(open));
              kept.stream->Start(&kept);
            }};
  }

  StreamAcceptor RequireLogin(StreamAcceptor accept) {
    if (options_.require_login) return options_.require_login(std::move(accept), executor_);
    return [](std::unique_ptr<ServerStream> stream) {
      stream->Finish(MakeError(v1::AUTHENTICATION_FAILED,
                               "this method needs a login, and this server has no users"));
    };
  }

  StreamAcceptor AnswerStrangersAtOnce(StreamAcceptor accept) {
    return [this, accept = RequireLogin(std::move(accept))](std::unique_ptr<ServerStream> stream) {
      const PeerProof proof = stream->proof();
      if (proof.certificate != nullptr || !proof.authorization.empty())
        return accept(std::move(stream));
      SendHealth(*stream);
      stream->Finish(absl::OkStatus());
    };
  }

  bool HasService(const std::string& service) const {
    return service.empty() || services_.contains(service);
  }

  void SendHealth(ServerStream& stream) {
    HealthResponse response;
    response.set_status(serving_ ? HealthResponse::SERVING : HealthResponse::NOT_SERVING);
    stream.Send(SerializeToBuffer(response));
  }

  void Check(ServerStream& stream, const HealthRequest& request) {
    if (!HasService(request.service())) {
      return stream.Finish(absl::NotFoundError(
          absl::StrCat("this server has no service \"", request.service(), "\"")));
    }
    SendHealth(stream);
    stream.Finish(absl::OkStatus());
  }

  void Watch(Open& open, const HealthRequest& request) {
    open.watches = request.service();
    if (HasService(request.service())) return SendHealth(*open.stream);
    HealthResponse response;
    response.set_status(HealthResponse::SERVICE_UNKNOWN);
    open.stream->Send(SerializeToBuffer(response));
  }

  const ServerOptions options_;
  const std::set<std::string> services_;
  const Reflection reflection_;
  bool serving_ = true;
  std::map<Open*, std::unique_ptr<Open>> open_;
  const SystemClock clock_;
  ThreadExecutor executor_{clock_, {.name = "builtin", .takes_lent_threads = true}};
};

BuiltinServices::BuiltinServices(std::set<std::string> services, const ServerOptions& options)
    : impl_(std::make_unique<Impl>(std::move(services), options)) {}
BuiltinServices::~BuiltinServices() = default;

std::vector<ServerMethod> BuiltinServices::Methods() { return impl_->Methods(); }
void BuiltinServices::SetServing(bool serving) { impl_->SetServing(serving); }

}  // namespace conclave
