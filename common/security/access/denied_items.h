#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_DENIED_ITEMS_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_DENIED_ITEMS_H_

#include <google/protobuf/repeated_ptr_field.h>

#include <optional>
#include <utility>
#include <vector>

namespace conclave::security {

// Removes the denied items from a request, and inserts their errors into the response at the same
// positions. The operation must return one result for each item, in their order.
template <class Result>
class DeniedItems {
 public:
  // `deny` is called with each item and its index. It returns the item's result if it is denied.
  template <class Item, class Deny>
  DeniedItems(google::protobuf::RepeatedPtrField<Item>& items, Deny deny) {
    for (int i = 0; i < items.size(); ++i) {
      if (std::optional<Result> result = deny(items[i], i))
        denied_.emplace_back(i, *std::move(result));
    }
    are_all_ = !denied_.empty() && std::ssize(denied_) == items.size();
    RemoveFrom(items);
  }

  // True if all items of the request were denied. The operation must not run then.
  bool are_all() const { return are_all_; }

  // Removes the elements at the positions of the denied items. `items` must be parallel to the
  // request's list of items.
  template <class Item>
  void RemoveFrom(google::protobuf::RepeatedPtrField<Item>& items) const {
    int kept = 0;
    auto next = denied_.begin();
    for (int i = 0; i < items.size(); ++i) {
      if (next != denied_.end() && next->first == i) {
        ++next;
      } else {
        items.SwapElements(kept++, i);
      }
    }
    items.DeleteSubrange(kept, items.size() - kept);
  }

  void InsertInto(google::protobuf::RepeatedPtrField<Result>& results) const {
    if (denied_.empty()) return;
    google::protobuf::RepeatedPtrField<Result> allowed;
    allowed.Swap(&results);
    auto next = allowed.begin();
    for (const auto& [index, result] : denied_) {
      while (results.size() < index && next != allowed.end()) *results.Add() = std::move(*next++);
      *results.Add() = result;
    }
    while (next != allowed.end()) *results.Add() = std::move(*next++);
  }

 private:
  std::vector<std::pair<int, Result>> denied_;
  bool are_all_ = false;
};

// Removes the elements for which `remove` returns true, and keeps the order of the others.
template <class Item, class Remove>
void EraseIf(google::protobuf::RepeatedPtrField<Item>& items, Remove remove) {
  int kept = 0;
  for (int i = 0; i < items.size(); ++i) {
    if (!remove(items[i])) items.SwapElements(kept++, i);
  }
  items.DeleteSubrange(kept, items.size() - kept);
}

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_DENIED_ITEMS_H_
