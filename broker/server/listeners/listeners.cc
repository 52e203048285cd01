#include "broker/server/listeners/listeners.h"

#include <glog/logging.h>

#include <functional>
#include <utility>

#include "common/base/error/status_macros.h"

namespace conclave::broker {

Listeners::Listeners(const BrokerConfig& config, const MethodTable& methods,
                     const AdvertisedAddresses& addresses, Transport& transport, const NodeTls& tls,
                     security::NodeGate& gate, std::vector<Executor*> kafka_executors)
    : config_(config),
      methods_(methods),
      addresses_(addresses),
      transport_(transport),
      tls_(tls),
      gate_(gate),
      kafka_executors_(std::move(kafka_executors)) {}

absl::Status Listeners::Start() {
  ASSIGN_OR_RETURN(grpc_.emplace_back(),
                   transport_.Listen(ToString(config_.listener), methods_.ServerMethods(),
                                     GrpcOptions(kDefaultListener)));
  for (const ListenerConfig& listener : config_.further_listeners) {
    const bool is_kafka = listener.protocol == ListenerProtocol::kKafka;
    ASSIGN_OR_RETURN(const std::string bound,
                     is_kafka ? StartKafka(listener) : StartGrpc(listener));
    v1::BrokerListener& added = further_.emplace_back();
    added.set_name(listener.name);
    added.set_protocol(is_kafka ? v1::LISTENER_PROTOCOL_KAFKA : v1::LISTENER_PROTOCOL_GRPC);
    added.set_endpoint(listener.advertised ? ToString(*listener.advertised) : bound);
    LOG(INFO) << "the listener \"" << listener.name << "\" serves "
              << (is_kafka ? "Kafka's protocol" : "gRPC") << " on " << bound
              << "; its clients are told " << added.endpoint();
  }
  SetServing(false);
  return absl::OkStatus();
}

ServerOptions Listeners::GrpcOptions(const std::string& listener) const {
  ServerOptions options = tls_.OptionsFor(listener);
  options.node = NodeLabel(config_.broker_id);
  options.require_login = std::bind_front(&MethodTable::RequireLogin, &methods_);
  return options;
}

absl::StatusOr<std::string> Listeners::StartGrpc(const ListenerConfig& listener) {
  const auto hints =
      std::make_shared<HintRewriter>([&addresses = addresses_, name = listener.name](
                                         v1::NodeHint& hint) { addresses.Rewrite(hint, name); });
  ASSIGN_OR_RETURN(auto server, transport_.Listen(ToString(listener.address),
                                                  methods_.ServerMethods({listener.name, hints}),
                                                  GrpcOptions(listener.name)));
  return grpc_.emplace_back(std::move(server))->endpoint();
}

absl::StatusOr<std::string> Listeners::StartKafka(const ListenerConfig& listener) {
  if (!kafka_) {
    const bool has_logins = gate_.mode() != SecurityConfig::Mode::kOpen;
    std::vector<kafka::Environment> environments;
    for (Executor* executor : kafka_executors_) {
      environments.push_back({.methods = methods_,
                              .addresses = addresses_,
                              .executor = *executor,
                              .self = config_.broker_id,
                              .default_partitions = config_.default_partitions,
                              .authenticator = has_logins ? &gate_.authenticator() : nullptr,
                              .sasl_plaintext_listeners = config_.security.sasl_plaintext_listeners,
                              .transaction_version = config_.kafka_transaction_version});
    }
    kafka_.emplace(environments, config_.kafka);
  }
  ASSIGN_OR_RETURN(const Endpoint bound,
                   kafka_->Listen(listener.name, listener.address, tls_.OptionsFor(listener.name)));
  return ToString(bound);
}

void Listeners::SetServing(bool serving) {
  for (const auto& server : grpc_) server->SetServing(serving);
}

void Listeners::SetConfig(const BrokerConfig& config) {
  if (kafka_) kafka_->SetConfig(config.kafka, config.default_partitions);
}

void Listeners::AddMetrics(size_t thread, MetricSamples& samples) const {
  if (kafka_) kafka_->AddMetrics(thread, samples);
}

}  // namespace conclave::broker
