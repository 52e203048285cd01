#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_GROUPS_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_GROUPS_H_

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/group/group_consumer.h"
#include "client/share/share_consumer.h"
#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// One member of kShareGroup and one of kConsumerGroup. A member reads the topics that exist when it
// starts. The worker rejects every tenth record. The references must outlive this object.
class Groups {
 public:
  Groups(World& world, Model& model) : world_(world), model_(model) {}
  ~Groups() { Kill(); }

  // Starts a new member of the group, in place of a running one.
  void Start(const std::string& group);
  // Gives the member a few seconds to leave its group, and then ends its process.
  void Stop(const std::string& group);
  void Kill();

  // Names a record that the group must get, but has not got. Returns "" if there is none.
  std::string FindUnread(const std::string& group);

 private:
  void StartWorker(std::vector<std::string> topics);
  void StartReader(std::vector<std::string> topics);
  void Work(const client::Job& job);
  void Poll();

  World& world_;
  Model& model_;
  std::unique_ptr<client::ShareConsumer> worker_;
  std::unique_ptr<client::GroupConsumer> reader_;
  // The numbers of the records that each group has got.
  std::map<std::string, std::set<int64_t>> received_;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_GROUPS_H_
