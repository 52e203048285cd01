#ifndef CONCLAVE_COMMON_BASE_BYTES_EDIT_DISTANCE_H_
#define CONCLAVE_COMMON_BASE_BYTES_EDIT_DISTANCE_H_

#include <cstddef>
#include <string_view>

namespace conclave {

// Returns the number of characters to insert, delete or replace to turn one text into the other
// (Levenshtein distance).
size_t EditDistance(std::string_view a, std::string_view b);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BYTES_EDIT_DISTANCE_H_
