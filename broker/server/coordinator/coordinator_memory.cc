#include "broker/server/coordinator/coordinator_memory.h"

#include <glog/logging.h>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

// The texts for one of the two budgets.
struct BudgetTexts {
  const char* setting;
  const char* contents;
  const char* remedy;

  std::string Subject(const std::string& owner) const {
    return absl::StrCat("the ", contents, owner.empty() ? " without a known user" : " of ",
                        Printable(owner));
  }
  std::string Advice() const {
    return absl::StrCat(remedy, ", or raise ", setting, " on the brokers");
  }
};

constexpr BudgetTexts kStoredTexts{
    CoordinatorMemory::kStoredSetting, "groups, offsets and transactional ids",
    "Remove unused groups with 'conclave group delete', use the same ids again"};
constexpr BudgetTexts kShareRangeTexts{
    CoordinatorMemory::kStoredSetting, "groups and unfinished jobs",
    "Let workers finish the waiting jobs, remove unused groups with 'conclave group delete'"};
constexpr BudgetTexts kActiveTexts{
    CoordinatorMemory::kActiveSetting, "group members and open transactions",
    "Use fewer members, smaller subscriptions and smaller transactions"};

absl::Status ShareUsedUp(v1::ErrorCode code, const BudgetTexts& texts, const std::string& owner) {
  const std::string why = absl::StrCat(
      texts.Subject(owner), " have used up their share of this broker's memory. ", texts.Advice());
  // Most of Kafka's responses have no place for the text.
  LOG_EVERY_T(WARNING, 5) << why;
  return MakeError(code, why);
}

void WarnIfNearlyFull(const StateMemoryLimiter::Usage& usage, const BudgetTexts& texts,
                      v1::DescribeBrokerResponse& broker) {
  if (!usage.is_nearly_full) return;
  v1::HealthFinding& finding = *broker.add_memory_findings();
  finding.set_problem(v1::HEALTH_PROBLEM_COORDINATOR_MEMORY);
  finding.set_is_warning(true);
  finding.set_broker_id(broker.broker_id());
  finding.set_what(absl::StrCat(texts.Subject(usage.largest_owner),
                                " have little or no room to grow on broker ", broker.broker_id()));
  finding.set_cause(absl::StrCat("they need ", usage.largest_bytes >> 20,
                                 " MiB, and all users together ", usage.used_bytes >> 20, " of ",
                                 usage.limit_bytes >> 20,
                                 " MiB. A user may have only as much as is still free"));
  finding.set_next_step(texts.Advice());
}

}  // namespace

absl::Status CoordinatorMemory::Admit(const std::string& owner, StateSize growth) {
  if (!stored.Admit(owner, growth.stored))
    return ShareUsedUp(v1::POLICY_VIOLATION, kStoredTexts, owner);
  if (!active.Admit(owner, growth.active)) return ShareUsedUp(v1::OVERLOADED, kActiveTexts, owner);
  return absl::OkStatus();
}

absl::Status CoordinatorMemory::AdmitShareRanges(const std::string& owner,
                                                 absl::FunctionRef<bool()> adds_ranges) const {
  if (!stored.ExceedsLimit(owner) || !adds_ranges()) return absl::OkStatus();
  return ShareUsedUp(v1::POLICY_VIOLATION, kShareRangeTexts, owner);
}

void CoordinatorMemory::Resize(const std::string& owner, StateSize before, StateSize after) {
  stored.Resize(owner, before.stored, after.stored);
  active.Resize(owner, before.active, after.active);
}

void CoordinatorMemory::AddFindings(v1::DescribeBrokerResponse& broker) const {
  WarnIfNearlyFull(stored.usage(), kStoredTexts, broker);
  WarnIfNearlyFull(active.usage(), kActiveTexts, broker);
}

}  // namespace conclave::broker
