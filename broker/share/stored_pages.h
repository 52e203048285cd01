#ifndef CONCLAVE_BROKER_SHARE_STORED_PAGES_H_
#define CONCLAVE_BROKER_SHARE_STORED_PAGES_H_

#include "broker/share/progress.h"
#include "broker/share/unfinished_records.h"

namespace conclave::share {

// Returns the stored form of the pages that have changed since the last call. The stored delivery
// counts exclude deliveries in progress, so that a leader change does not use up a delivery
// attempt.
// See ShareConfig for `stores_locks`.
Pages ExportChangedPages(UnfinishedRecords& records, Now now, bool stores_locks = true);

// Restores the states of the unfinished records from their stored form. All records that need a
// delivery have the stage kDelayed, with a deadline of `now` or later.
UnfinishedRecords ImportPages(const Pages& pages, Now now);

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_STORED_PAGES_H_
