#ifndef CONCLAVE_TESTS_HISTORY_TESTING_MUTATIONS_H_
#define CONCLAVE_TESTS_HISTORY_TESTING_MUTATIONS_H_

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "tests/history/history.h"

namespace conclave::history {

// Changes a generated history into one that violates the rules.
struct Mutation {
  std::string name;
  // Exactly the rules that must report the mutation.
  std::set<int> rules;
  // Returns false, without a change, if the history has no suitable place.
  std::function<bool(History&, Random&)> apply;
};

std::vector<Mutation> SendMutations();
std::vector<Mutation> PollMutations();
std::vector<Mutation> GroupMutations();
std::vector<Mutation> MetadataMutations();

}  // namespace conclave::history

#endif  // CONCLAVE_TESTS_HISTORY_TESTING_MUTATIONS_H_
