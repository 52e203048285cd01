#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_CERTIFICATES_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_CERTIFICATES_H_

#include <vector>

#include "common/base/types/ids.h"
#include "common/network/transport/transport.h"

namespace conclave::control_sim {

// Returns the methods of a server whose clients all show a certificate. The name of the client's
// machine decides which: "broker-3" and "controller-0" are nodes, "user-ada" is the user ada, and
// everybody else is an administrator.
std::vector<ServerMethod> WithCertificates(std::vector<ServerMethod> methods, ClusterId cluster);

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_CERTIFICATES_H_
