#include "tools/cli/consume/tail_search.h"

#include <algorithm>
#include <iterator>

namespace conclave::tools {
namespace {

// Each range costs a request, and a broker sends many records at once anyway.
constexpr int64_t kGrowth = 4;

}  // namespace

TailSearch::TailSearch(int64_t records, Offset log_start, Offset end)
    : log_start_(std::min(log_start, end)), missing_(records), from_(end) {
  SelectRange(records);
}

void TailSearch::SelectRange(int64_t length) {
  to_ = from_;
  from_ = Offset(to_.value() - std::min(length, to_ - log_start_));
  is_done_ = missing_ == 0 || to_ - log_start_ <= missing_;
}

void TailSearch::Add(Offset offset) {
  if (offset < from_ || offset >= to_) return;
  found_.push_back(offset);
  if (std::ssize(found_) > missing_) found_.pop_front();
}

void TailSearch::FinishRange() {
  missing_ -= std::ssize(found_);
  if (missing_ == 0) {
    from_ = found_.front();
    is_done_ = true;
    return;
  }
  found_.clear();
  SelectRange((to_ - from_) * kGrowth);
}

}  // namespace conclave::tools
