#include "common/network/rpc/request_metrics.h"

#include <string>

#include "common/base/budget/grpc_limits.h"

namespace conclave {
namespace {

constexpr Metric kDuration{
    "conclave_request_duration_seconds", MetricType::kHistogram,
    "The time from the arrival of a request to its response, in seconds, by method. A fetch may "
    "wait for new records."};
constexpr Metric kErrors{"conclave_request_errors_total", MetricType::kCounter,
                         "The number of requests that ended with an error, by method and code."};

constexpr Metric kRequestMemory{
    "conclave_request_memory_bytes", MetricType::kGauge,
    "The estimated memory of the requests in progress, in bytes. request.memory.bytes limits it."};
constexpr Metric kSessionMemory{
    "conclave_session_memory_bytes", MetricType::kGauge,
    "The estimated memory that fetch sessions, share sessions and Kafka connections keep, in "
    "bytes. request.memory.bytes limits it."};
constexpr Metric kGrpcBuffer{"conclave_grpc_buffer_bytes", MetricType::kGauge,
                             "The memory of open gRPC calls, unfinished requests and unread "
                             "responses, in bytes. grpc.buffer.bytes limits it."};
constexpr Metric kGrpcConnections{"conclave_grpc_connections", MetricType::kGauge,
                                  "The number of open connections of all gRPC listeners."};
constexpr Metric kLimitReached{"conclave_client_limit_reached_total", MetricType::kCounter,
                               "The number of requests and connections that the node has refused "
                               "or closed at a limit, by setting."};
constexpr const Metric* kAll[] = {&kDuration,   &kErrors,          &kRequestMemory, &kSessionMemory,
                                  &kGrpcBuffer, &kGrpcConnections, &kLimitReached};

void AddLimitMetrics(Gate& gate, const GrpcLimits& grpc, MetricSamples& samples) {
  samples.Add(kRequestMemory, static_cast<double>(gate.request_memory().used_bytes()));
  samples.Add(kSessionMemory, static_cast<double>(gate.session_memory().used_bytes()));
  samples.Add(kGrpcBuffer, static_cast<double>(grpc.memory.used_bytes()));
  samples.Add(kGrpcConnections, static_cast<double>(grpc.slots.used()));
  AddLimitReached("request.memory.bytes",
                  gate.request_memory().refusals() + gate.session_memory().refusals(), samples);
  AddLimitReached("grpc.buffer.bytes", grpc.memory.closed_connections(), samples);
  AddLimitReached("grpc.max.connections", grpc.refused_connections, samples);
}

}  // namespace

void AddLimitReached(const char* setting, uint64_t count, MetricSamples& samples) {
  samples.Add(kLimitReached, static_cast<double>(count), {{"setting", setting}});
}

void AddRequestMetrics(const MethodTable& table, MetricSamples& samples) {
  AddLimitMetrics(table.gate(), GrpcLimits::OfProcess(), samples);
  for (const auto& [name, statistics] : table.statistics()) {
    // "/conclave.v1.ProduceService/Produce" becomes "Produce".
    const std::string method = name.substr(name.rfind('/') + 1);
    samples.Add(kDuration, statistics->durations(), {{"method", method}});
    for (const auto& [code, count] : statistics->errors()) {
      samples.Add(kErrors, static_cast<double>(count),
                  {{"method", method}, {"code", v1::ErrorCode_Name(code)}});
    }
  }
}

std::span<const Metric* const> RequestMetrics() { return kAll; }

}  // namespace conclave
