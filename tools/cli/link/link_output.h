#ifndef CONCLAVE_TOOLS_CLI_LINK_LINK_OUTPUT_H_
#define CONCLAVE_TOOLS_CLI_LINK_LINK_OUTPUT_H_

#include <cstdint>
#include <string>

#include "common/base/bytes/printable.h"
#include "tools/cli/base/json.h"

namespace google::protobuf {
class Message;
}

namespace conclave::tools {

// Converts a response of link.proto to JSON in the style of the other commands. Unlike protobuf's
// JSON, it has numbers for all integers, null for absent fields, and enum values such as "copying".
Json LinkJson(const google::protobuf::Message& message);

// Returns a text such as "[#####.....]  50%". It shows 100% only if nothing is left.
std::string ProgressBar(int64_t done, int64_t total);

// Returns the heading, and an indented printable line for each text. It is empty without texts.
template <class Texts>
std::string ListText(const std::string& heading, const Texts& texts) {
  std::string lines;
  for (const std::string& text : texts) lines += "  " + Printable(text) + "\n";
  return lines.empty() ? "" : heading + "\n" + lines;
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LINK_OUTPUT_H_
