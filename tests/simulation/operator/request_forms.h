#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_REQUEST_FORMS_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_REQUEST_FORMS_H_

#include <map>
#include <span>
#include <string>

namespace conclave::operator_sim {

// One kind of request that the operator sends.
struct RequestForm {
  const char* method;
  // How often the operator chooses this form, relative to all other steps.
  int weight;
  // The simulation must have this feature; see FeaturesOf(). It may be empty.
  const char* feature;
  // The request in Protobuf's text format. "(a|b)" stands for one of its parts. RandomOperator
  // replaces the words that begin with "$".
  const char* text;
};

std::span<const RequestForm> RequestForms();

// Returns the methods for users that the operator does not call, each with the reason.
std::map<std::string, std::string> ExcusedMethods();

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_REQUEST_FORMS_H_
