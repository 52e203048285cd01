#include "tools/cli/base/cut_text.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "tools/cli/base/time_parser.h"

namespace conclave::tools {
namespace {

using CutTexts = google::protobuf::RepeatedPtrField<std::string>;

std::string LineOfCutTexts(const char* heading, const CutTexts& texts) {
  constexpr int kMaxShown = 20;
  if (texts.empty()) return "";
  return absl::StrCat(heading, ": ",
                      Printable(absl::StrJoin(
                          texts.begin(), texts.begin() + std::min(texts.size(), kMaxShown), ", ")),
                      texts.size() > kMaxShown ? ", and more (see --output json)\n" : "\n");
}

Json JsonOfCutTexts(const CutTexts& texts) {
  Json list = Json::Array();
  for (const std::string& text : texts) list.Add(text);
  return list;
}

}  // namespace

v1::CutChoice CutChoiceOf(const std::vector<std::string>& excluded, bool uses_newest_offsets) {
  v1::CutChoice choice;
  choice.mutable_excluded()->Add(excluded.begin(), excluded.end());
  choice.set_uses_newest_offsets(uses_newest_offsets);
  return choice;
}

std::string CutLine(const v1::CutReport& cut) {
  return absl::StrCat(
      "Consistent cut for the offsets of groups: ",
      cut.has_unix_ms() ? IsoTimeText(cut.unix_ms()) : "unknown",
      cut.held_back_by().empty() ? "" : "; a newer one waits for " + Printable(cut.held_back_by()),
      cut.omitted_groups() == 0 ? ""
                                : absl::StrCat("; it has no room for the ", cut.omitted_groups(),
                                               " large groups, which start at their first records"),
      "\n");
}

std::string CutConsequences(const v1::CutReport& cut, const v1::CutChoice& choice) {
  std::string text =
      CutLine(cut) +
      (cut.has_unix_ms()
           ? "Groups repeat their work since then."
           : "Groups may repeat their work from their first records on. Check their "
             "offsets before you start them. Further topics and records may be missing.") +
      " An application's state, such as a sum, may count the repeated records twice.\n"
      "State in topics is newer than the cut. An application that remembers there what it has "
      "sent, such as Kafka Streams with suppress() or a source connector, may skip results: reset "
      "its state. An exactly-once Flink job needs manual steps; see docs/migration.md.\n"
      "A group that began to read a topic after the cut may have no offset there, and may then "
      "start at the end. Check it with 'conclave group describe'.\n"
      "Retention and compaction continue, so they can remove records before a group repeats "
      "them.\n";
  if (choice.uses_newest_offsets())
    text =
        "Groups get their newest offsets, so applications may skip work whose results are lost.\n";
  return absl::StrCat(
      text,
      "If you have set a group back after the cut, set it back again. It may otherwise miss its "
      "replay, or continue "
      "in the middle of a replay whose first results are lost.\n",
      LineOfCutTexts("Results may be lost for good in what the cut excludes", choice.excluded()),
      LineOfCutTexts("Results are lost for good in topics that are not copied",
                     cut.uncopied_topics()),
      LineOfCutTexts("Applications may skip work, or repeat more", cut.risks()),
      LineOfCutTexts("Groups cannot repeat the deleted or expired records in", cut.gaps()));
}

Json CutJson(const v1::CutReport& cut) {
  return {{"unix_ms", cut.has_unix_ms() ? Json(cut.unix_ms()) : Json()},
          {"held_back_by", cut.held_back_by()},
          {"omitted_groups", cut.omitted_groups()},
          {"uncopied_topics", JsonOfCutTexts(cut.uncopied_topics())},
          {"gaps", JsonOfCutTexts(cut.gaps())},
          {"risks", JsonOfCutTexts(cut.risks())}};
}

}  // namespace conclave::tools
