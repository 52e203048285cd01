#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_ADMIN_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_ADMIN_WORKLOAD_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "client/admin/admin_client.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::control_sim {

// An administrator who creates, deletes and lists topics, adds partitions, and remembers the
// answers.
//
// Some topics are deleted as soon as they are created, while a broker may still repeat an earlier
// attempt of the creation. They must not appear again.
class AdminWorkload {
 public:
  struct Counters {
    uint64_t created = 0;
    uint64_t deleted = 0;
    uint64_t grown = 0;
    uint64_t listed = 0;
    // Requests without a successful answer.
    uint64_t failed = 0;
  };

  // Calls `broken` if an answer contradicts earlier ones, and `write_trace` with lines for the
  // trace. All arguments must outlive this object.
  AdminWorkload(SimExecutor& executor, client::AdminClient& client, const Random& random,
                std::function<void(const std::string&)> broken,
                std::function<void(const std::string&)> write_trace);

  // Sends a request about every `mean_pause` until Stop().
  void Start(Duration mean_pause);
  void Stop() { running_ = false; }
  // Returns true if no request is in flight.
  bool idle() const { return under_way_ == 0; }

  // Creates one more topic, and calls `done` with the result.
  void CreateOne(std::function<void(const absl::Status&)> done);

  // Compares the final image with the answers. Returns "" or the first difference.
  std::string CheckFinal(const MetadataImage& image) const;

  const Counters& counters() const { return counters_; }

 private:
  struct Topic {
    std::string id;
    int partitions = 0;
    // The greatest number of partitions that was requested. The topic may have more than
    // `partitions` if an answer was lost.
    int partitions_tried = 0;
    bool delete_tried = false;
    bool deleted = false;
  };

  void Next();
  // Returns "" if there is no topic.
  std::string AnyName();
  void AddPartitions(const std::string& name);
  void Delete(const std::string& name);
  void List();
  void Listed(const std::map<std::string, Topic>& before, const v1::DescribeTopicsResponse& found);

  SimExecutor& executor_;
  client::AdminClient& client_;
  Random random_;
  const std::function<void(const std::string&)> broken_;
  const std::function<void(const std::string&)> write_trace_;
  Duration mean_pause_;
  bool running_ = false;
  int under_way_ = 0;
  int last_number_ = 0;
  // By name. Each name is used only once.
  std::map<std::string, Topic> topics_;
  Counters counters_;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_ADMIN_WORKLOAD_H_
