#include "tests/history/transaction_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave::history {
namespace {

using testing::HasSubstr;

// Begins a transaction with two records and an offset.
class TransactionCheckerTest : public testing::Test {
 protected:
  TransactionCheckerTest() {
    checker_.Initialized(instance_);
    checker_.AddOffset(number_);
  }
  void Commit() {
    checker_.BeginCommit(number_);
    checker_.Committed(number_);
  }

  TransactionChecker checker_;
  const TransactionChecker::Instance instance_ = checker_.NewInstance("id");
  const TransactionChecker::Number number_ = checker_.Begin(instance_);
  const std::string a_ = checker_.NewRecord(number_, false);
  const std::string b_ = checker_.NewRecord(number_, false);
};

TEST_F(TransactionCheckerTest, AcceptsACompleteCommit) {
  checker_.NewRecord(number_, /*may_be_replaced=*/true);
  Commit();
  checker_.CheckFinal({a_, b_}, {{"id", number_}}, {b_, a_});
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(TransactionCheckerTest, ACopyHasADeletedRecordAtMostOnce) {
  Commit();
  checker_.DeletedBeforeCopy(a_);
  checker_.CheckFinal({a_, b_}, {{"id", number_}}, {b_});
  EXPECT_EQ(checker_.violation(), "");
  checker_.CheckFinal({a_, b_}, {{"id", number_}}, {a_, a_, b_});
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (f)"));
}

TEST_F(TransactionCheckerTest, AcceptsAnUnknownOutcomeWithoutRecords) {
  checker_.BeginCommit(number_);
  checker_.CheckFinal({}, {{"id", -1}}, {});
  EXPECT_EQ(checker_.violation(), "");
}

TEST_F(TransactionCheckerTest, FindsARecordOfAnOpenTransaction) {
  checker_.Polled(a_);
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (a)"));
}

TEST_F(TransactionCheckerTest, FindsAFailureThatIsReportedForACommit) {
  checker_.BeginCommit(number_);
  checker_.Polled(a_);
  checker_.NotCommitted(number_);
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (a)"));
}

TEST_F(TransactionCheckerTest, FindsAPartOfATransaction) {
  checker_.BeginCommit(number_);
  checker_.CheckFinal({a_}, {{"id", number_}}, {a_});
  EXPECT_THAT(checker_.violation(), HasSubstr("lacks record " + b_));
}

TEST_F(TransactionCheckerTest, FindsRecordsWithoutTheirOffset) {
  checker_.BeginCommit(number_);
  checker_.CheckFinal({a_, b_}, {{"id", -1}}, {a_, b_});
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (c)"));
}

TEST_F(TransactionCheckerTest, FindsACommitOfAFencedInstance) {
  checker_.Initialized(checker_.NewInstance("id"));
  Commit();
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (d)"));
}

TEST_F(TransactionCheckerTest, FindsAnOutdatedOffset) {
  Commit();
  checker_.ReadOffset(checker_.LowestOffset("id"), -1);
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (e)"));
}

TEST_F(TransactionCheckerTest, FindsARepeatedCopy) {
  Commit();
  checker_.CheckFinal({a_, b_}, {{"id", number_}}, {a_, b_, a_});
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (f)"));
}

TEST_F(TransactionCheckerTest, FindsAFallingStableOffset) {
  checker_.ReadStableOffset(0, checker_.LowestStableOffset(0), 5);
  checker_.ReadStableOffset(0, checker_.LowestStableOffset(0), 4);
  EXPECT_THAT(checker_.violation(), HasSubstr("rule (h)"));
}

TEST_F(TransactionCheckerTest, AnExcusedTransactionMayBePartial) {
  checker_.Excuse(number_);
  checker_.CheckFinal({a_}, {{"id", -1}}, {a_});
  EXPECT_EQ(checker_.violation(), "");
}

}  // namespace

}  // namespace conclave::history
