#include "tools/cli/base/size_text.h"

#include <array>
#include <cstddef>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace conclave::tools {

std::string SizeText(uint64_t bytes) {
  if (bytes < 1024) return absl::StrCat(bytes, " B");
  constexpr std::array kUnits = {"KiB", "MiB", "GiB", "TiB"};
  // A size that would be rounded up to 1024.0 is shown in the next unit.
  constexpr double kLimit = 1023.95;
  double size = static_cast<double>(bytes) / 1024;
  size_t unit = 0;
  for (; size >= kLimit && unit + 1 < kUnits.size(); ++unit) size /= 1024;
  return absl::StrFormat("%.1f %s", size, kUnits.at(unit));
}

}  // namespace conclave::tools
