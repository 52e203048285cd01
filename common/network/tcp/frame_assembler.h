#ifndef CONCLAVE_COMMON_NETWORK_TCP_FRAME_ASSEMBLER_H_
#define CONCLAVE_COMMON_NETWORK_TCP_FRAME_ASSEMBLER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/buffer/buffer.h"

namespace conclave {

// Splits the bytes of a connection into frames. A frame is a length of 4 bytes (big-endian),
// followed by that many bytes. The caller can read directly into the memory of a frame, which is
// allocated in pieces of at most 2 MiB as the bytes arrive. Not thread-safe.
class FrameAssembler {
 public:
  // Copies received bytes into the assembler. Use Filled() instead for bytes that were read
  // directly into the buffer from Missing().
  void Add(std::string_view bytes);

  // Returns the length of the next frame; nullopt if it is not known yet, or if a frame has begun.
  std::optional<uint32_t> NextLength() const;
  // The received bytes that belong to no frame yet. They begin with the next frame's length prefix.
  std::string_view unassigned() const { return std::string_view(backlog_).substr(used_); }
  // Begins the next frame. NextLength() must have a value that the caller has checked.
  void Begin();

  // The memory for the next bytes of the current frame; empty if it is complete. Call Filled()
  // after writing into it.
  std::span<char> Missing() { return {piece_.mutable_data() + filled_, piece_.size() - filled_}; }
  void Filled(size_t bytes);

  // Returns the current frame without its length, if it is complete.
  std::optional<Buffer> Take();

 private:
  // Copies bytes into the current frame, and returns how many it has taken.
  size_t Fill(std::string_view bytes);

  std::string backlog_;
  size_t used_ = 0;
  bool has_begun_ = false;
  // The completely filled pieces of the current frame.
  Buffer frame_;
  // The piece of the current frame that is being filled.
  Slice piece_;
  size_t filled_ = 0;
  // The bytes of the current frame for which no memory is allocated yet.
  size_t unallocated_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_FRAME_ASSEMBLER_H_
