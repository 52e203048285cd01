#ifndef CONCLAVE_COMMON_NETWORK_RPC_TRANSFER_METER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_TRANSFER_METER_H_

#include <cstdint>
#include <optional>
#include <utility>

namespace conclave {

// Distinguishes a slow transfer from a silent peer, by samples of
// ClientStream::ReceivedFromServer(). Not thread-safe.
class TransferMeter {
 public:
  // The minimum bytes between two samples that count as a transfer. Pings and heartbeats alone stay
  // below it.
  static constexpr uint64_t kMinBytes = 4 << 10;

  // Returns true if data has arrived since the previous sample; false for the first sample.
  bool Sample(uint64_t received_bytes) {
    const std::optional<uint64_t> before = std::exchange(last_, received_bytes);
    // The total falls when one of several connections closes. The remaining connections may still
    // be receiving, so a decrease counts as progress.
    return before && (received_bytes < *before || received_bytes - *before >= kMinBytes);
  }
  bool has_sample() const { return last_.has_value(); }

 private:
  std::optional<uint64_t> last_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_TRANSFER_METER_H_
