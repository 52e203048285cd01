#include "tools/cli/session/kafka_port_check.h"

#include <unistd.h>

#include <iostream>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "common/data/config/endpoint.h"
#include "tools/cli/base/cli.h"
#include "tools/cluster/liveness_probe.h"

namespace conclave::tools {
namespace {

constexpr Duration kPortCheckTime = Duration::Seconds(2);

bool AnswersKafka(const std::string& address) {
  using namespace std::string_view_literals;
  // This is ApiVersions in version 0. A response has its length, and then the correlation id
  // "port".
  constexpr auto kRequest = "\0\0\0\x0a\0\x12\0\0port\xff\xff"sv;
  const auto endpoint = ParseEndpoint(address);
  return endpoint.ok() &&
         FirstBytesOfAnswer(*endpoint, kRequest, 8, kPortCheckTime).ends_with("port");
}

}  // namespace

KafkaPortCheck::KafkaPortCheck(std::vector<std::string> addresses, Transport& transport,
                               Executor& executor)
    : addresses_(std::move(addresses)),
      transport_(transport),
      executor_(executor),
      timer_(executor.PostAfter(kPortCheckTime, [this] { Ask(0); })) {}

void KafkaPortCheck::Cancel() {
  is_cancelled_ = true;
  executor_.Cancel(timer_);
}

void KafkaPortCheck::Ask(size_t index) {
  if (index == addresses_.size()) return;
  transport_.Call(addresses_[index], "/grpc.health.v1.Health/Check", Buffer(),
                  {.deadline = executor_.clock().Now() + kPortCheckTime}, executor_,
                  [this, index](const absl::StatusOr<Buffer>& answer) {
                    if (!is_cancelled_) OnAnswer(index, answer.status());
                  });
}

void KafkaPortCheck::OnAnswer(size_t index, const absl::Status& status) {
  // gRPC reports the reason for a failed connection only as a text.
  const auto has = [&](const char* text) { return absl::StrContains(status.message(), text); };
  if (!has("does not serve gRPC")) {
    if (!has("failed to connect") || !(has("Socket closed") || has("Connection reset"))) return;
    is_sure_ = is_sure_ && AnswersKafka(addresses_[index]);
  }
  if (index + 1 < addresses_.size()) return Ask(index + 1);
  std::cerr << "conclave: " << absl::StrJoin(addresses_, ",")
            << (is_sure_ ? " does not serve gRPC, and looks like"
                         : " closes each connection, and may be")
            << " a port for Kafka clients. This command needs the gRPC port of a broker, which is "
               "usually 7400, or 7401 in a local cluster"
            << std::endl;
  if (is_sure_) _exit(kWrongUsage);
}

}  // namespace conclave::tools
