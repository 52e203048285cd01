#include "tools/cli/base/suggest.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/edit_distance.h"

namespace conclave::tools {
namespace {

std::vector<const CLI::App*> Subcommands(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

// Returns the names of all commands that are not hidden.
std::vector<std::string> Names(const std::vector<const CLI::App*>& apps) {
  std::vector<std::string> names;
  for (const CLI::App* app : apps) {
    if (!app->get_group().empty()) names.push_back(app->get_name());
  }
  return names;
}

// A subcommand also accepts the options of the commands above it.
const CLI::Option* FindOption(const CLI::App* app, const std::string& name) {
  for (; app != nullptr; app = app->get_parent()) {
    if (const CLI::Option* option = app->get_option_no_throw(name)) return option;
  }
  return nullptr;
}

std::vector<std::string> OptionNames(const CLI::App* app) {
  std::vector<std::string> names;
  for (; app != nullptr; app = app->get_parent()) {
    for (const CLI::Option* option : app->get_options()) {
      if (!option->get_lnames().empty()) names.push_back(option->get_name());
    }
  }
  return names;
}

// Returns the name with the smallest edit distance below `limit`; empty if there is none.
std::string NearestBelow(size_t limit, const std::string& word,
                         const std::vector<std::string>& known) {
  std::string nearest;
  for (const std::string& name : known) {
    const size_t distance = EditDistance(word, name);
    if (distance >= limit) continue;
    limit = distance;
    nearest = name;
  }
  return nearest;
}

// Returns the command that the user has probably meant; empty if there is none.
std::string NearestCommand(const std::string& word, const std::vector<std::string>& known) {
  const bool removes = word == "remove" || word == "delete";
  return removes && std::ranges::count(known, "decommission") > 0 ? "decommission"
                                                                  : Nearest(word, known);
}

// Also finds an option that begins with the word, such as --password-file for --password.
std::string NearestOption(const std::string& word, const std::vector<std::string>& known) {
  const std::string nearest = Nearest(word, known);
  return nearest.empty() ? SimilarName(word, known) : nearest;
}

std::string DidYouMean(const std::string& nearest) {
  return nearest.empty() ? "" : absl::StrCat("; did you mean '", nearest, "'?");
}

}  // namespace

std::string FullName(const CLI::App* app) {
  if (app->get_parent() == nullptr) return "conclave";
  return absl::StrCat(FullName(app->get_parent()), " ", app->get_name());
}

std::string Nearest(const std::string& word, const std::vector<std::string>& known) {
  // With a greater distance it is another word and not a typing error.
  return NearestBelow(std::max<size_t>(2, word.size() / 3) + 1, word, known);
}

std::string SimilarName(const std::string& word, const std::vector<std::string>& names) {
  constexpr size_t kEnoughToGoBy = 3;
  std::string longer;
  for (const std::string& name : names) {
    if (absl::EqualsIgnoreCase(name, word)) return name;
    if (word.size() < kEnoughToGoBy || !absl::StartsWithIgnoreCase(name, word)) continue;
    if (longer.empty() || name.size() < longer.size()) longer = name;
  }
  if (!longer.empty()) return longer;
  return NearestBelow(word.size() / 3 + 1, word, names);
}

std::string ExplainUnknown(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* at = &app;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "--") break;
    if (word.size() > 1 && word[0] == '-') {
      const size_t equals = word.find('=');
      const CLI::Option* option = FindOption(at, word.substr(0, equals));
      if (option == nullptr && word.rfind("--", 0) == 0) {
        return absl::StrCat(FullName(at), " has no option ", word.substr(0, equals),
                            DidYouMean(NearestOption(word.substr(0, equals), OptionNames(at))));
      }
      // Skips the value of the option.
      if (option != nullptr && option->get_items_expected_max() > 0 &&
          equals == std::string::npos) {
        ++i;
      }
      continue;
    }
    const std::vector<const CLI::App*> known = Subcommands(*at);
    if (known.empty()) continue;
    const auto found = std::find_if(known.begin(), known.end(),
                                    [&](const CLI::App* sub) { return sub->check_name(word); });
    if (found == known.end()) {
      return absl::StrCat("there is no '", FullName(at), " ", word, "'",
                          DidYouMean(NearestCommand(word, Names(known))),
                          "\nAvailable commands: ", absl::StrJoin(Names(known), ", "));
    }
    at = *found;
  }
  const std::vector<std::string> missing = Names(Subcommands(*at));
  if (missing.empty()) return "";
  return absl::StrCat("'", FullName(at), "' needs a subcommand: ", absl::StrJoin(missing, ", "));
}

}  // namespace conclave::tools
