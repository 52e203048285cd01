#include "tools/cli/base/help_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(HelpTextTest, ShowsEachPartOfACommand) {
  const CommandDescription command{.name = "read",
                                   .options = {{.names = {"-h", "--help"}},
                                               {.names = {"--format"},
                                                .takes_value = true,
                                                .words = {"json", "raw"},
                                                .value_name = "FORMAT",
                                                .help = "Output",
                                                .default_value = "raw"},
                                               {.names = {},
                                                .takes_value = true,
                                                .repeats = true,
                                                .value_name = "TOPIC",
                                                .help = std::string(80, 'x') + " end",
                                                .is_required = true}},
                                   .help = "Read topics",
                                   .footer = "One\nsentence:\n  kept",
                                   .examples = {"conclave read t"}};
  EXPECT_EQ(HelpText(command, "conclave read", {"--help"}), R"(Read topics.

Usage: conclave read TOPIC... [OPTIONS]

Arguments:
  TOPIC            xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
                   end

Options:
  --format FORMAT  Output. One of: json, raw (default: raw)

One sentence:
  kept

Examples:
  conclave read t

Global options: --help; see 'conclave --help'.
)");
}

}  // namespace
}  // namespace conclave::tools
