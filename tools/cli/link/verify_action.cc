#include <unistd.h>

#include <cstdint>
#include <functional>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/balance/progress_printer.h"
#include "tools/cli/link/link_actions.h"
#include "tools/cli/link/link_output.h"
#include "tools/cli/link/status_text.h"

namespace conclave::tools {
namespace {

struct Comparison {
  int64_t partitions = 0;
  int64_t equal_records = 0;
  int64_t compacted_records = 0;
  std::vector<std::string> differences;
  // Each text names a partition that could not be examined.
  std::vector<std::string> unknowns;
};

absl::Status ComparePartition(const LinkContext& context, v1::VerifyLinkRequest request,
                              Comparison& total, const std::function<void()>& show_progress) {
  const std::string name = absl::StrCat(request.topic(), "-", request.partition());
  for (std::optional<int64_t> end;;) {
    ASSIGN_OR_RETURN(const auto step, context.session.Call(&client::LinkAdmin::Verify, request));
    total.equal_records += step.equal_records();
    total.compacted_records += step.compacted_records();
    if (!end) end = step.end_offset();
    if (!step.difference().empty()) total.differences.push_back(name + ": " + step.difference());
    if (!step.difference().empty() || (step.next_offset() >= *end && !step.has_more()))
      return absl::OkStatus();
    if (step.next_offset() <= request.offset() && !step.has_more()) {
      return MakeError(v1::NOT_READY, "the comparison of ", name, " makes no progress at offset ",
                       request.offset(), "; see 'conclave link describe', and try again");
    }
    request.set_offset(step.next_offset());
    request.set_has_more(step.has_more());
    show_progress();
  }
}

absl::StatusOr<Comparison> CompareTopics(const LinkContext& context) {
  ASSIGN_OR_RETURN(const auto topics, context.GetTopics());
  int64_t partitions = 0;
  for (const v1::LinkedTopicStatus& topic : topics) partitions += topic.partition_count();
  Comparison total;
  ProgressPrinter progress(std::cerr, isatty(STDERR_FILENO) == 1);
  const auto show_progress = [&] {
    progress.Show(
        ProgressBar(total.partitions, partitions),
        absl::StrCat("Compared ", total.partitions, " of ", CountText(partitions, "partition"),
                     ", ", CountText(total.equal_records, "record")),
        SystemClock().Now());
  };
  v1::VerifyLinkRequest request;
  request.set_name(context.options.name);
  for (const v1::LinkedTopicStatus& topic : topics) {
    request.set_topic(topic.name());
    bool is_gone = false;
    for (const auto& partition : topic.partitions()) {
      is_gone |= partition.report().is_gone_at_source();
      if (partition.report().is_gone_at_source() ||
          partition.state() == v1::LinkedTopicStatus::STOPPED)
        total.unknowns.push_back(
            absl::StrCat(topic.name(), "-", partition.partition(), ": ", partition.problem()));
    }
    for (int32_t i = 0; !is_gone && i < topic.partition_count(); ++i, ++total.partitions) {
      show_progress();
      request.set_partition(i);
      const absl::Status compared = ComparePartition(context, request, total, show_progress);
      if (compared.ok()) continue;
      if (ErrorCodeOf(compared) == v1::CLUSTER_AUTHORIZATION_FAILED) return compared;
      total.unknowns.push_back(
          absl::StrCat(topic.name(), ", from partition ", i, " on: ", compared.message()));
      break;
    }
  }
  return total;
}

}  // namespace

absl::StatusOr<int> VerifyLink(const LinkContext& context) {
  ASSIGN_OR_RETURN(const Comparison total, CompareTopics(context));
  std::string text = absl::StrCat(
      "What is copied so far agrees with the source: ", CountText(total.equal_records, "record"),
      " in ", CountText(total.partitions, "partition"), ".\n");
  if (total.compacted_records > 0) {
    absl::StrAppend(&text, "Compaction has removed ", CountText(total.compacted_records, "record"),
                    " on one side only.\n");
  }
  const bool agrees = total.differences.empty() && total.unknowns.empty();
  if (!agrees)
    text = ListText("The copy differs from the source:", total.differences) +
           ListText("The result is unknown for:", total.unknowns);
  ASSIGN_OR_RETURN(const v1::LinkStatus link, context.GetLink());
  text += LateWritesText(link);
  Json differences = Json::Array();
  for (const std::string& difference : total.differences) differences.Add(difference);
  Json unknowns = Json::Array();
  for (const std::string& unknown : total.unknowns) unknowns.Add(unknown);
  Json late_writes = Json::Array();
  for (const v1::LateWrites& late : link.sync().late_writes()) late_writes.Add(LinkJson(late));
  context.Print({{"partitions", total.partitions},
                 {"equal_records", total.equal_records},
                 {"compacted_records", total.compacted_records},
                 {"differences", differences},
                 {"unknowns", unknowns},
                 {"late_writes", late_writes}},
                text);
  return agrees && link.sync().late_writes().empty() ? kDone : kRefused;
}

}  // namespace conclave::tools
