#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_RANDOM_OPERATOR_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_RANDOM_OPERATOR_H_

#include <string>

#include "absl/status/status.h"
#include "common/data/config/setting.h"
#include "conclave/v1/fetch.pb.h"
#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/request_forms.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// Sends administrative requests with random arguments. The cluster may refuse each of them.
class RandomOperator {
 public:
  // New topics get `topic_settings`. The references must outlive this object.
  RandomOperator(World& world, Model& model, ConfigMap topic_settings)
      : world_(world), model_(model), topic_settings_(std::move(topic_settings)) {}

  // Sends a request of this form, and sometimes repeats it.
  void Perform(const RequestForm& form);
  // Sends one request. `text` is like RequestForm::text.
  absl::Status Send(const std::string& method, const std::string& text);
  // Repeats a request until it succeeds.
  void Insist(const std::string& method, const std::string& text);

  // Tries to give a topic the settings of a new one.
  void ResetTopicSettings(const std::string& name);

 private:
  void ChoosePartition();
  std::string Expand(std::string text);
  std::string ValueOf(const std::string& word);
  std::string DrawChanges(const SettingsSchema& schema, const ConfigMap& present);
  std::string DrawBrokers();
  std::string DrawOffset();

  World& world_;
  Model& model_;
  const ConfigMap topic_settings_;
  // The partition that the next request concerns.
  std::string topic_;
  int partition_ = 0;
  // The leader's answer from which DrawOffset() has drawn.
  v1::ListOffsetsResult bounds_;
};

// These functions return parts of a request in Protobuf's text format.
std::string MapEntry(const std::string& field, const std::string& key, const std::string& value);
std::string BytesText(const std::string& bytes);
std::string VoterText(const ControlPlane& plane, int controller);

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_RANDOM_OPERATOR_H_
