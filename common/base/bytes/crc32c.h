#ifndef CONCLAVE_COMMON_BASE_BYTES_CRC32C_H_
#define CONCLAVE_COMMON_BASE_BYTES_CRC32C_H_

#include <cstdint>
#include <string_view>

namespace conclave {

// Returns the CRC-32C (Castagnoli) of the bytes, as used by iSCSI and by Kafka's record batches.
uint32_t Crc32c(std::string_view bytes);

// Continues a checksum: ExtendCrc32c(Crc32c(a), b) equals Crc32c(a + b).
uint32_t ExtendCrc32c(uint32_t crc, std::string_view bytes);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BYTES_CRC32C_H_
