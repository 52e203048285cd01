#ifndef CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_REPORT_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_REPORT_H_

#include <string>

#include "conclave/v1/balance.pb.h"

namespace conclave::tools {

// Writes the texts of 'balance status' and 'balance plan'. The status must outlive the object.
class BalanceReport {
 public:
  // Long lists are shortened unless `lists_all` is true.
  BalanceReport(const v1::GetBalanceResponse& status, bool lists_all)
      : status_(status), lists_all_(lists_all) {}

  std::string StatusText() const;
  std::string PlanText() const;

 private:
  // Each of these functions returns one section of the report as whole lines, or an empty text if
  // there is nothing to show.
  std::string PauseLines() const;
  std::string SummaryLines() const;
  std::string GoalTable() const;
  std::string UnevenLeadersLine() const;
  std::string BrokerTable() const;
  std::string DecommissionTable() const;
  std::string RunningTable() const;
  std::string PlannedTable() const;
  std::string BlockedLines() const;

  // These functions count all running and all planned replica moves. The counts may exceed the
  // 1,000 moves that the response lists.
  int RunningCount() const;
  int PlannedCount() const;
  // Returns how many entries of a list are shown.
  int Shown(int entries, int most) const;
  // Returns the line below a list that does not show all entries.
  std::string OmittedLine(int omitted, const std::string& noun) const;

  const v1::GetBalanceResponse& status_;
  const bool lists_all_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_BALANCE_REPORT_H_
