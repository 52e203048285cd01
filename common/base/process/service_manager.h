#ifndef CONCLAVE_COMMON_BASE_PROCESS_SERVICE_MANAGER_H_
#define CONCLAVE_COMMON_BASE_PROCESS_SERVICE_MANAGER_H_

#include <string_view>

namespace conclave {

// Sends a state such as "READY=1" to the service manager whose socket is in $NOTIFY_SOCKET; see
// sd_notify(3). Does nothing without that variable. Logs a warning if it fails. Never blocks.
void NotifyServiceManager(std::string_view state);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_SERVICE_MANAGER_H_
