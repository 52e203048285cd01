#include "tests/simulation/controllers/sim_source_network.h"

#include "absl/status/status.h"
#include "tests/simulation/controllers/sim_kafka_listener.h"

namespace conclave::control_sim {
namespace {

class FilteredStream : public Stream, private StreamHandler {
 public:
  FilteredStream(Transport& transport, const std::string& endpoint, Executor& executor,
                 StreamHandler& handler, const SimSourceNetwork::Filter& filter)
      : handler_(handler),
        filter_(filter),
        stream_(transport.OpenStream(endpoint, SimKafkaListener::kMethod, {}, executor, this)) {}

  void Send(Buffer message) override { stream_->Send(std::move(message)); }
  size_t pending_bytes() const override { return stream_->pending_bytes(); }
  void SetReading(bool reading) override { stream_->SetReading(reading); }

 private:
  void OnMessage(Buffer frame) override { handler_.OnMessage(filter_ ? filter_(frame) : frame); }
  void OnDrained() override { handler_.OnDrained(); }
  void OnClosed(absl::Status status) override { handler_.OnClosed(std::move(status)); }

  StreamHandler& handler_;
  const SimSourceNetwork::Filter& filter_;
  const std::unique_ptr<ClientStream> stream_;
};

}  // namespace

void SimSourceNetwork::Kill() {
  if (transport_ != nullptr) network_->Kill(name_);
}

std::unique_ptr<Stream> SimSourceNetwork::Connect(const std::string& endpoint, const v1::LinkLogin&,
                                                  Executor& executor, StreamHandler* handler) {
  if (transport_ == nullptr) transport_ = network_->Join(name_);
  return std::make_unique<FilteredStream>(*transport_, endpoint, executor, *handler, filter_);
}

}  // namespace conclave::control_sim
