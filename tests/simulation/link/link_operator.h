#ifndef CONCLAVE_TESTS_SIMULATION_LINK_LINK_OPERATOR_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_LINK_OPERATOR_H_

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/types/strong_int.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"
#include "tests/simulation/link/link_invariants.h"
#include "tests/simulation/link/site.h"
#include "tests/simulation/link/site_history.h"

namespace conclave::link_sim {

// An operator who manages the link from `source` to `copy`. Each function waits for its result, and
// reports a violation if that does not come.
class LinkOperator {
 public:
  static constexpr char kName[] = "link";

  LinkOperator(Site& source, Site& copy);

  Site& source() { return source_; }
  Site& copy() { return copy_; }
  LinkInvariants& invariants() { return invariants_; }
  v1::LinkSource Address();
  // Returns the names that the brokers of the copy have in the network of the source.
  const std::vector<std::string>& clients() const { return clients_; }
  // Cuts all connections of the link, until the network of the source is healed.
  void Cut();

  void Create(bool takes_over = false);
  void SetRate(uint64_t bytes_per_second);
  void SetPaused(bool is_paused);
  void Repair();
  void Delete();
  v1::LinkStatus Status();
  void AwaitState(const Place& place, v1::CopyState state, const std::string& failure);
  // Waits until the copy has everything that the source has now. Repairs stopped partitions.
  void AwaitCaughtUp();
  // The group must have stopped at the source.
  void MoveGroup(const std::string& group);
  // Without `force`, all clients must have stopped at the source. The operator then forces the
  // promotion only if waiting cannot help. Returns true if it was not forced.
  bool Promote(bool force);
  // Lets the brokers compare all partitions.
  void Verify();
  // Checks that the group has the same offsets in both clusters.
  void CheckOffsets(const std::string& group);

 private:
  const v1::LinkRecord* Find() { return copy_.history().image().links().Find(std::string(kName)); }
  void RepairIfStopped();

  Site& source_;
  Site& copy_;
  LinkInvariants invariants_{source_, copy_};
  std::vector<std::string> clients_;
};

// Returns a request that names the link.
template <class Request>
Request ForLink() {
  Request request;
  request.set_name(LinkOperator::kName);
  return request;
}

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_LINK_OPERATOR_H_
