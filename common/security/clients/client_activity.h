#ifndef CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_ACTIVITY_H_
#define CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_ACTIVITY_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/types/time.h"
#include "common/network/rpc/client_counts.h"

namespace conclave::security {

// Counts what one client does: in total, and in a window that consists of the current period and
// the one before. The periods are the same for all clients, and need no timer. Not thread-safe.
class ClientActivity {
 public:
  static constexpr Duration kPeriod = Duration::Seconds(5);
  static constexpr size_t kMaxTopics = 8;

  struct TopicBytes {
    int64_t produced = 0;
    int64_t fetched = 0;
  };
  struct Topic {
    // The name or the 16 bytes of the id, as the client has sent them. The topic may not exist.
    std::string key;
    bool is_id = false;
    TopicBytes current = {};
    TopicBytes previous = {};
    // The topic's estimated traffic, for the Space-Saving (top-k) algorithm. When the list is full,
    // a new topic replaces the topic with the lowest estimate, and inherits that estimate.
    int64_t weight = 0;
  };

  // Returns the length of the window that ends at `now`.
  static Duration WindowAt(MonotonicTime now);

  // Moves the window, so that it ends at `now`.
  void AdvanceTo(MonotonicTime now);
  // Moves the window, and notes that the client is active. Call it before Add() and AddTopic().
  void MarkActive(MonotonicTime now);
  void Add(const ClientCounts& counts);
  // Adds produced and fetched bytes to a topic, which is identified by `name`, `id`, or both.
  void AddTopic(std::string_view name, std::string_view id, TopicBytes bytes);
  // Adds the counts and topics of `other`. Both windows must end at the same time.
  void Merge(const ClientActivity& other);

  // Returns the client's counts in the current and the previous period together.
  ClientCounts Recent() const;
  const ClientCounts& total() const { return total_; }
  const std::vector<Topic>& topics() const { return topics_; }
  MonotonicTime last_active() const { return last_active_; }

 private:
  Topic& FindOrAddTopic(std::string_view key, bool is_id);

  int64_t period_ = 0;
  MonotonicTime last_active_;
  ClientCounts current_;
  ClientCounts previous_;
  ClientCounts total_;
  std::vector<Topic> topics_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_ACTIVITY_H_
