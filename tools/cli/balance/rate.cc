#include "tools/cli/balance/rate.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "common/base/bytes/utf8.h"
#include "common/data/config/units.h"
#include "tools/cli/base/size_text.h"

namespace conclave::tools {

std::string ConvertRate(std::string& text) {
  constexpr int64_t kLeastBytesPerSecond = 1000;
  if (text == "none") {
    text = "0";
    return "";
  }
  const std::string shown = absl::StrCat("\"", ToValidUtf8(text), "\"");
  const auto bytes = ParseSize(std::string(absl::StripSuffix(text, "/s")));
  if (!bytes) {
    return absl::StrCat(shown,
                        " is not a rate. Write the bytes per second as a whole number with a "
                        "unit, such as 50MiB, or write none. The units are ",
                        kSizeUnits);
  }
  if (*bytes < kLeastBytesPerSecond) {
    return absl::StrCat(shown, " is too slow. Write at least 1kB, or write none for no limit");
  }
  text = absl::StrCat(*bytes);
  return "";
}

std::string RateText(uint64_t bytes_per_second) { return SizeText(bytes_per_second) + "/s"; }

}  // namespace conclave::tools
