#ifndef CONCLAVE_TESTS_SIMULATION_LINK_DIFFERING_TAIL_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_DIFFERING_TAIL_H_

#include <map>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/site.h"
#include "tests/simulation/link/site_history.h"

namespace conclave::link_sim {

// The end of a partition that the copy has, and its source lacks. Create this object before the
// link rewinds the partition, which must not be compacted.
class DifferingTail {
 public:
  DifferingTail(LinkOperator& link, Place place);

  // Checks that the copy has set the tail aside, and has kept the records before it.
  void CheckRewound();

 private:
  Site& source_;
  Site& copy_;
  const Place place_;
  // The offset after the last common record, or the start of the transactions that are open there.
  Offset start_;
  // The values of the committed records that only the copy has.
  std::map<Offset, std::string> values_;
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_DIFFERING_TAIL_H_
