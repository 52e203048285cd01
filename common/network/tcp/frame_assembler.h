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
  // Adds bytes that were not read into Missing().
  void Add(std::string_view bytes);

  // Returns the length of the next frame; nullopt if it is not known yet, or if a frame has begun.
  std::optional<uint32_t> NextLength() const;
  // The bytes that belong to no frame yet, starting with the next length.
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
  // The complete pieces of the current frame, the piece that is being filled, and the number of
  // bytes for which there is no piece yet.
  Buffer frame_;
  Slice piece_;
  size_t filled_ = 0;
  size_t unallocated_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TCP_FRAME_ASSEMBLER_H_
