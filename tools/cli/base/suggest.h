#ifndef CONCLAVE_TOOLS_CLI_BASE_SUGGEST_H_
#define CONCLAVE_TOOLS_CLI_BASE_SUGGEST_H_

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace conclave::tools {

// Returns a text such as "conclave topic list".
std::string FullName(const CLI::App* app);

// Returns the word in `known` that is most similar to `word`; empty if none is similar.
std::string Nearest(const std::string& word, const std::vector<std::string>& known);

// Returns the name that the user probably meant by `word`; empty if none is similar. For names that
// users choose, such as topics. Also finds a longer name that begins with `word`. Accepts fewer
// typing errors in short words than Nearest(), because short names are often similar by chance.
std::string SimilarName(const std::string& word, const std::vector<std::string>& names);

// Explains why the parser refused a command line, if the cause is an unknown command, an unknown
// option or a missing subcommand. The parser's own message names none of these. Returns an empty
// text for other causes. `words` is the command line without the program's name.
std::string ExplainUnknown(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_SUGGEST_H_
