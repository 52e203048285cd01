#include "client/producer/identity_source.h"

#include <glog/logging.h>

#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::client {
namespace {

constexpr Duration kAttemptTimeout = Duration::Seconds(10);

}  // namespace

IdentitySource::IdentitySource(MetadataCache& metadata, Transport& transport, Executor& executor,
                               const Random& random, std::function<void()> changed)
    : metadata_(metadata),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("identity")),
      changed_(std::move(changed)),
      pause_(Duration::Milliseconds(50), Duration::Seconds(1)) {}

IdentitySource::~IdentitySource() { executor_.Cancel(timer_); }

void IdentitySource::Ensure() {
  if (!current_.valid() && !asking_) Ask();
}

void IdentitySource::Replace(const ProducerIdentity& failed) {
  if (failed == current_ && !asking_) Ask();
}

std::optional<Denial> IdentitySource::denial() const {
  if (!IsDenial(last_failure_)) return std::nullopt;
  return Denial{last_failure_, last_asked_at_};
}

void IdentitySource::Ask() {
  asking_ = true;
  v1::InitProducerIdRequest request;
  if (current_.valid()) {
    request.set_producer_id(current_.id.value());
    request.set_producer_epoch(current_.epoch.value());
  }
  const std::string endpoint = metadata_.endpoint();
  const MonotonicTime now = executor_.clock().Now();
  CallMethod(
      transport_, endpoint, produce_methods::kInitProducerId, request,
      {.deadline = now + kAttemptTimeout}, executor_,
      lifetime_.Guard([this, endpoint, now](absl::StatusOr<v1::InitProducerIdResponse> response) {
        Answered(endpoint, now, std::move(response));
      }));
}

void IdentitySource::Answered(const std::string& endpoint, MonotonicTime asked_at,
                              absl::StatusOr<v1::InitProducerIdResponse> response) {
  last_failure_ = response.status();
  last_asked_at_ = asked_at;
  if (response.ok()) {
    asking_ = false;
    pause_.Reset();
    const ProducerIdentity before = current_;
    current_ = {ProducerId(response->producer_id()),
                ProducerEpoch(static_cast<int16_t>(response->producer_epoch()))};
    if (before.valid()) {
      LOG(INFO) << "producer " << before.id << " continues as " << current_.id << ", epoch "
                << current_.epoch << ", because a partition lacks sequence numbers of epoch "
                << before.epoch;
    }
  } else {
    VLOG(1) << "producer id from " << endpoint << ": " << Describe(last_failure_);
    metadata_.Failed(endpoint);
    timer_ = executor_.PostAfter(pause_.Next(random_), lifetime_.Guard([this] {
      if (!IsDenial(last_failure_)) return Ask();
      asking_ = false;
      changed_();
    }));
  }
  changed_();
}

}  // namespace conclave::client
