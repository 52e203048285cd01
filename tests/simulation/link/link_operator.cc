#include "tests/simulation/link/link_operator.h"

#include <algorithm>
#include <map>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/link_state.h"
#include "common/network/rpc/link_methods.h"

namespace conclave::link_sim {
namespace {

template <class Response>
std::string ObstaclesIn(const absl::StatusOr<Response>& response) {
  return response.ok() ? absl::StrJoin(response->obstacles(), " ") : Describe(response.status());
}

}  // namespace

LinkOperator::LinkOperator(Site& source, Site& copy) : source_(source), copy_(copy) {
  copy.cluster().RunWith(source.cluster());
  for (int node = ControlPlane::kControllers; node < copy.plane().nodes(); ++node) {
    copy.plane().SourceNetworkOf(node).MoveTo(source.plane().network());
    clients_.push_back(copy.plane().SourceNetworkOf(node).name());
  }
}

v1::LinkSource LinkOperator::Address() {
  v1::LinkSource address;
  for (int node = ControlPlane::kControllers; node < source_.plane().nodes(); ++node)
    address.add_bootstrap(control_sim::SimKafkaListener::EndpointOn(ControlPlane::NameOf(node)));
  // The network ignores the login, but each broker must get it from its peers.
  if (copy_.random().Chance(0.7)) address.mutable_login()->set_uses_tls(true);
  return address;
}

void LinkOperator::Cut() {
  copy_.plane().WriteTrace("cut the link");
  for (int node = ControlPlane::kControllers; node < source_.plane().nodes(); ++node) {
    for (const std::string& client : clients_)
      source_.plane().wire().CutBothWays(client, ControlPlane::NameOf(node));
  }
}

void LinkOperator::Create(bool takes_over) {
  copy_.plane().WriteTrace("create the link");
  auto request = ForLink<v1::CreateLinkRequest>();
  *request.mutable_source() = Address();
  request.set_takes_over(takes_over);
  if (takes_over) {
    for (const Place& place : copy_.history().Places())
      copy_.history().LogOf(place).acknowledged_end = Offset(0);
  }
  copy_.RepeatUntil(link_methods::kCreateLink, request, [this] { return Find() != nullptr; });
}

void LinkOperator::SetRate(uint64_t bytes_per_second) {
  auto request = ForLink<v1::AlterLinkRequest>();
  request.mutable_settings()->set_bytes_per_second(bytes_per_second);
  copy_.Repeat(link_methods::kAlterLink, request);
}

void LinkOperator::SetPaused(bool is_paused) {
  auto request = ForLink<v1::AlterLinkRequest>();
  request.mutable_settings()->set_is_paused(is_paused);
  copy_.Repeat(link_methods::kAlterLink, request);
}

void LinkOperator::Repair() {
  copy_.Repeat(link_methods::kRepairLink, ForLink<v1::RepairLinkRequest>());
}

void LinkOperator::RepairIfStopped() {
  for (const Place& place : copy_.history().Places()) {
    if (IsStopped(copy_.history().CopyOf(place).state())) Repair();
  }
}

void LinkOperator::Delete() {
  copy_.RepeatUntil(link_methods::kDeleteLink, ForLink<v1::DeleteLinkRequest>(),
                    [this] { return Find() == nullptr; });
}

v1::LinkStatus LinkOperator::Status() {
  const auto response = copy_.Repeat(link_methods::kGetLinks, ForLink<v1::GetLinksRequest>());
  return response.links().empty() ? v1::LinkStatus() : response.links(0);
}

void LinkOperator::AwaitState(const Place& place, v1::CopyState state, const std::string& failure) {
  copy_.Await(failure, [&] {
    const v1::CopyState present = copy_.history().CopyOf(place).state();
    return present == state ? "" : place.text() + " is in " + v1::CopyState_Name(present);
  });
}

void LinkOperator::AwaitCaughtUp() {
  std::map<Place, Offset> ends;
  for (const Place& place : source_.history().Places())
    ends[place] = source_.history().LogOf(place).end;
  copy_.Await("the copy does not catch up", [&] {
    RepairIfStopped();
    for (const auto& [place, end] : ends) {
      const v1::CopyState state = copy_.history().CopyOf(place).state();
      if (state == v1::COPY_STATE_COPYING && copy_.history().LogOf(place).end >= end) continue;
      return absl::StrCat("the source ends at ", end.value(), ", and the copy is in ",
                          v1::CopyState_Name(state), ": ",
                          copy_.cluster().DescribeReplicas(place.topic, place.partition));
    }
    return std::string();
  });
}

void LinkOperator::MoveGroup(const std::string& group) {
  auto request = ForLink<v1::MoveLinkGroupsRequest>();
  request.add_groups(group);
  invariants_.ExpectMove(group);
  copy_.Await("a group cannot move", [&] {
    RepairIfStopped();
    return ObstaclesIn(copy_.Ask(link_methods::kMoveLinkGroups, request));
  });
  CheckOffsets(group);
  copy_.coverage().Count("groups moved early");
}

bool LinkOperator::Promote(bool force) {
  copy_.plane().WriteTrace(force ? "force the promotion" : "promote");
  auto request = ForLink<v1::PromoteLinkRequest>();
  request.set_force(force);
  copy_.Await("the promotion fails", [&] {
    if (!force) RepairIfStopped();
    const std::string obstacles = ObstaclesIn(copy_.Ask(link_methods::kPromoteLink, request));
    // The copy may have deleted records while it was the source. Waiting does not bring them back,
    // so the operator accepts that groups skip them.
    const auto has_deleted_more = [this](const Place& place) {
      return copy_.history().DeletedBelow(place) > source_.history().DeletedBelow(place);
    };
    if (obstacles.find("which were deleted here") != std::string::npos &&
        std::ranges::any_of(copy_.history().Places(), has_deleted_more))
      request.set_force(true);
    return obstacles;
  });
  copy_.coverage().Count(request.force() ? "forced promotions" : "clean promotions");
  return !request.force();
}

void LinkOperator::Verify() {
  for (const Place& place : copy_.history().Places()) {
    auto request = ForLink<v1::VerifyLinkRequest>();
    request.set_topic(place.topic);
    request.set_partition(place.partition);
    copy_.Await("the verification does not end", [&] {
      const v1::VerifyLinkResponse response = copy_.Repeat(link_methods::kVerifyLink, request);
      if (!response.difference().empty())
        copy_.Check("the verification of " + place.text() + " fails: " + response.difference());
      copy_.coverage().Count("records verified", static_cast<uint64_t>(response.equal_records()));
      request.set_offset(response.next_offset());
      request.set_has_more(response.has_more());
      return response.next_offset() >= response.end_offset() && !response.has_more()
                 ? ""
                 : response.ShortDebugString();
    });
  }
}

void LinkOperator::CheckOffsets(const std::string& group) {
  for (const Place& place : source_.history().Places()) {
    const auto& original = source_.history().LogOf(place).groups;
    const auto& copied = copy_.history().LogOf(place).groups;
    if (!original.contains(group)) continue;
    if (!copied.contains(group) || copied.at(group).offset != original.at(group).offset)
      copy_.Check("the group " + group + " has another offset in " + place.text() +
                  " than at the source");
  }
}

}  // namespace conclave::link_sim
