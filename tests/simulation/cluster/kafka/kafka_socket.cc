#include "tests/simulation/cluster/kafka/kafka_socket.h"

#include <utility>

#include "tests/simulation/controllers/sim_kafka_listener.h"

namespace conclave::cluster_sim {

Future<std::optional<Buffer>> KafkaSocket::Send(Buffer frame, Duration timeout) {
  if (stream_ == nullptr) {
    stream_ = host_.transport().OpenStream(endpoint_, control_sim::SimKafkaListener::kMethod, {},
                                           host_.executor(), this);
  }
  stream_->Send(std::move(frame));
  waiting_.emplace_back().timeout =
      host_.executor().PostAfter(timeout, [this] { OnClosed(absl::OkStatus()); });
  return waiting_.back().response.future();
}

void KafkaSocket::OnMessage(Buffer frame) {
  if (waiting_.empty()) return cluster_.Break(host_.name() + " got a response without a request");
  const Waiting first = std::move(waiting_.front());
  waiting_.pop_front();
  host_.executor().Cancel(first.timeout);
  first.response.Set(std::move(frame));
}

void KafkaSocket::OnClosed(absl::Status) {
  stream_.reset();
  for (const Waiting& each : std::exchange(waiting_, {})) {
    host_.executor().Cancel(each.timeout);
    each.response.Set(std::nullopt);
  }
}

}  // namespace conclave::cluster_sim
