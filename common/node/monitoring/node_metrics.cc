#include "common/node/monitoring/node_metrics.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdint>
#include <filesystem>

#include "common/base/process/open_descriptors.h"
#include "common/data/config/endpoint.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

constexpr Metric kBuild{"conclave_build_info", MetricType::kGauge,
                        "Always 1. The label version is the version of the program."};
constexpr Metric kHighestLevel{"conclave_highest_feature_level", MetricType::kGauge,
                               "The highest feature level that the program supports."};
constexpr Metric kConnections{
    "conclave_connections", MetricType::kGauge,
    "The number of open connections from clients and other nodes to the node's listener."};
constexpr Metric kIndex{"conclave_metadata_index", MetricType::kGauge,
                        "The index of the last metadata change that the node has applied. A node "
                        "with a lower value than the others is behind."};
constexpr Metric kTotalBytes{"conclave_disk_total_bytes", MetricType::kGauge,
                             "The size of the disk of the data directory, in bytes."};
constexpr Metric kFreeBytes{"conclave_disk_free_bytes", MetricType::kGauge,
                            "The free bytes on the disk of the data directory."};

constexpr const Metric* kNodeMetrics[] = {&kBuild, &kHighestLevel, &kConnections,
                                          &kIndex, &kTotalBytes,   &kFreeBytes};

bool IsConnectionAt(int descriptor, uint16_t port) {
  union {
    sockaddr any;
    sockaddr_in v4;
    sockaddr_in6 v6;
  } address{};
  socklen_t size = sizeof(address);
  if (getsockname(descriptor, &address.any, &size) != 0) return false;
  const bool has_port = (address.any.sa_family == AF_INET && ntohs(address.v4.sin_port) == port) ||
                        (address.any.sa_family == AF_INET6 && ntohs(address.v6.sin6_port) == port);
  // The listening socket has the same port, but no peer.
  return has_port && getpeername(descriptor, &address.any, &size) == 0;
}

// Asks the kernel, because gRPC does not notify a server of its connections.
void AddConnections(uint16_t port, MetricSamples& samples) {
  const auto descriptors = OpenDescriptors();
  if (!descriptors) return;
  double count = 0;
  for (const int descriptor : *descriptors) count += IsConnectionAt(descriptor, port) ? 1 : 0;
  samples.Add(kConnections, count);
}

}  // namespace

void AddNodeMetrics(const std::string& listener, MetricSamples& samples) {
  samples.Add(kBuild, 1, {{"version", ThisRelease().version}});
  samples.Add(kHighestLevel, ThisRelease().highest_level);
  if (const auto endpoint = ParseEndpoint(listener); endpoint.ok()) {
    AddConnections(endpoint->port, samples);
  }
}

void AddMetadataIndex(LogIndex index, MetricSamples& samples) {
  samples.Add(kIndex, static_cast<double>(index.value()));
}

void AddDiskSize(const std::string& data_dir, MetricSamples& samples) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(data_dir, error);
  if (!error) AddDiskSize(space.capacity, samples);
}

void AddDiskSize(uint64_t total_bytes, MetricSamples& samples) {
  samples.Add(kTotalBytes, static_cast<double>(total_bytes));
}

void AddFreeDiskSpace(uint64_t free_bytes, MetricSamples& samples) {
  samples.Add(kFreeBytes, static_cast<double>(free_bytes));
}

std::span<const Metric* const> NodeMetrics() { return kNodeMetrics; }

}  // namespace conclave
