#ifndef CONCLAVE_COMMON_TCP_FRAME_ASSEMBLER_H_
#define CONCLAVE_COMMON_TCP_FRAME_ASSEMBLER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/buffer/buffer.h"

namespace conclave {

// Splits the bytes of a connection into frames. A frame is a length of 4 bytes (big-endian),
// followed by that many bytes. Each frame gets one allocation, into which the caller can read
// directly. Not thread-safe.
class FrameAssembler {
 public:
  // Adds bytes that follow the current frame. Missing() must be empty.
  void Add(std::string_view bytes);

  // Returns the length of the next frame; nullopt if it is not known yet, or if a frame has begun.
  std::optional<uint32_t> NextLength() const;
  // The bytes that belong to no frame yet, starting with the next length.
  std::string_view unassigned() const { return std::string_view(backlog_).substr(used_); }
  // Allocates the next frame. NextLength() must have a value that the caller has checked.
  void Begin();

  // The part of the current frame that has not arrived yet. Call Filled() after writing into it.
  std::span<char> Missing() { return {frame_.get() + filled_, length_ - filled_}; }
  void Filled(size_t bytes) { filled_ += bytes; }

  // Returns the current frame without its length, if it is complete.
  std::optional<Buffer> Take();

 private:
  std::string backlog_;
  size_t used_ = 0;
  // Is nullptr while no frame has begun.
  std::shared_ptr<char[]> frame_;
  size_t length_ = 0;
  size_t filled_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TCP_FRAME_ASSEMBLER_H_
