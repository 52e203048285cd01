#ifndef CONCLAVE_COMMON_PROCESS_VERSION_H_
#define CONCLAVE_COMMON_PROCESS_VERSION_H_

namespace conclave {

// The version of all programs.
inline constexpr char kProgramVersion[] = "0.1.0";

}  // namespace conclave

#endif  // CONCLAVE_COMMON_PROCESS_VERSION_H_
