#include "common/base/bytes/edit_distance.h"

#include <algorithm>
#include <numeric>
#include <vector>

namespace conclave {

size_t EditDistance(std::string_view a, std::string_view b) {
  // row[j] is the distance between the characters of `a` that were processed so far and the first j
  // characters of `b`.
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 0; i < a.size(); ++i) {
    size_t diagonal = row[0];
    row[0] = i + 1;
    for (size_t j = 0; j < b.size(); ++j) {
      const size_t replaced = diagonal + (a[i] == b[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, row[j] + 1, row[j + 1] + 1});
    }
  }
  return row[b.size()];
}

}  // namespace conclave
