#include "broker/share/stored_pages.h"

#include <gmock/gmock.h>

#include <utility>

#include "broker/share/testing.h"
#include "broker/share/types.h"
#include "common/base/types/strong_int.h"

namespace conclave::share {
namespace {

TEST(StoredPagesTest, StoresLockedRecordsWithoutTheirRunningDelivery) {
  UnfinishedRecords records;
  records.Put(Offsets(1000, 1010), {Stage::kLocked, 2, SessionId(1), AtMs(5).mono});
  records.Put(Offsets(1010, 1030), {Stage::kLocked, 2, SessionId(2), AtMs(6).mono});
  EXPECT_EQ(ExportChangedPages(records, AtMs(0)),
            (Pages{{0, {{Offsets(1000, 1024), 1}}}, {1, {{Offsets(1024, 1030), 1}}}}));
  records.Erase(Offsets(1024, 1030));
  EXPECT_EQ(ExportChangedPages(records, AtMs(0)), (Pages{{1, {}}}));
}

TEST(StoredPagesTest, AWrongClockCannotProlongADelayBeyondItsLength) {
  UnfinishedRecords records;
  records.Put(Offsets(0, 1), {.stage = Stage::kDelayed, .deadline = AtMs(9000).mono});
  const Pages pages = ExportChangedPages(records, AtMs(8000));
  for (const auto& [now, deadline] : {std::pair(8400, 9000), {9500, 9500}, {0, 1000}})
    EXPECT_EQ(ImportPages(pages, AtMs(now)).NextDue()->state.deadline, AtMs(deadline).mono);
}

}  // namespace
}  // namespace conclave::share
