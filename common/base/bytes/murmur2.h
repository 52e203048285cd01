#ifndef CONCLAVE_COMMON_BASE_BYTES_MURMUR2_H_
#define CONCLAVE_COMMON_BASE_BYTES_MURMUR2_H_

#include <cstdint>
#include <string_view>

namespace conclave {

// Returns the MurmurHash2 of a record's key, with the seed that Kafka's clients use (0x9747b28c). A
// key therefore goes to the same partition from every client. Java shows the same 32 bits as a
// signed integer. Bytes are read as little-endian on every machine.
uint32_t Murmur2(std::string_view bytes);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BYTES_MURMUR2_H_
