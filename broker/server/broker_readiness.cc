#include "broker/server/broker_readiness.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "common/data/metadata/demotion.h"
#include "common/data/metadata/partition.h"
#include "glog/logging.h"

namespace conclave::broker {

void BrokerReadiness::OnReply(bool is_fenced, const std::string& reason) {
  LOG_IF(INFO, is_fenced && reason != fenced_reason_) << "this broker is not active: " << reason;
  LOG_IF(INFO, !is_unfenced_ && !is_fenced)
      << "this broker is active: it is registered and not fenced";
  fenced_reason_ = reason;
  is_unfenced_ = !is_fenced;
  contact_.misses_leaders = false;
  Update();
}

void BrokerReadiness::OnOtherHistory(const std::string& why) {
  if (std::exchange(fenced_reason_, why) != why) LOG(ERROR) << why;
  is_unfenced_ = false;
  Update();
}

std::string BrokerReadiness::WhyCutOff() const {
  if (!IsCutOff(image_, contact_)) return "";
  if (!contact_.unconfirmed.empty()) {
    return absl::StrCat("the broker does not serve ", contact_.unconfirmed.size(),
                        " partitions, because neither the active controller nor all other replicas "
                        "confirm that it still leads them");
  }
  return "the broker reaches neither the active controller nor all its leaders";
}

void BrokerReadiness::Update() {
  const bool serving = is_unfenced_ && WhyCutOff().empty();
  if (std::exchange(serving_, serving) != serving) on_serving_(serving);
}

std::string BrokerReadiness::WhyNotReady(bool in_sync) const {
  if (!is_unfenced_) {
    return fenced_reason_.empty() ? "the broker has no session with the active controller"
                                  : "the controller fences the broker: " + fenced_reason_;
  }
  if (!serving_ || !in_sync) return WhyCutOff();
  if (!has_reached_itself_) {
    return "the broker has not answered at its advertised address yet. If this lasts, check "
           "advertised.listener and the broker's certificate";
  }
  size_t missing = 0;
  std::string first;
  for (const PartitionId& id : image_.PartitionsOn(contact_.self)) {
    // A broker that receives a new replica is as ready as before.
    const Partition& partition = *image_.FindPartition(id);
    if (partition.InIsr(contact_.self) || partition.IsBeingAdded(contact_.self)) continue;
    // An operator may have deleted a topic because its partitions were lost.
    if (partition.leader == kNoBroker && image_.FindTopicIncludingDeleted(id.topic)->deletion)
      continue;
    if (missing++ == 0)
      first = absl::StrCat(image_.FindTopicIncludingDeleted(id.topic)->name, "-", id.index.value());
  }
  if (missing == 0) return "";
  if (image_.FindBroker(contact_.self)->HasDemotedDirectory())
    return "the broker is demoted, so its replicas are not in sync. " +
           HowToEndDemotion(image_, contact_.self);
  return absl::StrCat(missing, " replicas of this broker are not in sync, such as ", first);
}

}  // namespace conclave::broker
