#ifndef CONCLAVE_BROKER_PARTITION_READS_FAIR_QUEUE_H_
#define CONCLAVE_BROKER_PARTITION_READS_FAIR_QUEUE_H_

#include <deque>
#include <map>
#include <string>
#include <utility>

namespace conclave::broker {

// A queue that serves its clients in round-robin order. The items of each client stay in their
// order, but a client with many items does not delay the items of the others. Not thread-safe.
template <class Item>
class FairQueue {
 public:
  bool empty() const { return turns_.empty(); }

  void Push(const std::string& client, Item item) {
    const auto [items, is_new] = items_.try_emplace(client);
    if (is_new) turns_.push_back(items);
    items->second.push_back(std::move(item));
  }

  // Removes the first item of the next client in round-robin order. The queue must not be empty.
  Item Pop() {
    const auto items = turns_.front();
    turns_.pop_front();
    Item item = std::move(items->second.front());
    items->second.pop_front();
    if (items->second.empty()) {
      items_.erase(items);
    } else {
      turns_.push_back(items);
    }
    return item;
  }

 private:
  using ItemsByClient = std::map<std::string, std::deque<Item>>;

  ItemsByClient items_;
  std::deque<typename ItemsByClient::iterator> turns_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_READS_FAIR_QUEUE_H_
