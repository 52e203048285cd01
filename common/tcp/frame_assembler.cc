#include "common/tcp/frame_assembler.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace conclave {
namespace {

constexpr size_t kLengthBytes = 4;

}  // namespace

void FrameAssembler::Add(std::string_view bytes) {
  backlog_.erase(0, std::exchange(used_, 0));
  backlog_.append(bytes);
}

std::optional<uint32_t> FrameAssembler::NextLength() const {
  if (frame_ != nullptr || unassigned().size() < kLengthBytes) return std::nullopt;
  uint32_t length = 0;
  for (const char byte : unassigned().substr(0, kLengthBytes)) {
    length = length << 8 | static_cast<uint8_t>(byte);
  }
  return length;
}

void FrameAssembler::Begin() {
  length_ = *NextLength();
  used_ += kLengthBytes;
  // The memory is not initialized, so the kernel provides its pages only when bytes arrive.
  frame_.reset(new char[length_]);
  filled_ = std::min(length_, unassigned().size());
  std::memcpy(frame_.get(), unassigned().data(), filled_);
  used_ += filled_;
  if (used_ < backlog_.size()) return;
  // An idle connection keeps no memory.
  std::string().swap(backlog_);
  used_ = 0;
}

std::optional<Buffer> FrameAssembler::Take() {
  if (frame_ == nullptr || filled_ < length_) return std::nullopt;
  const char* data = frame_.get();
  filled_ = 0;
  return Buffer(Slice(std::exchange(frame_, nullptr), data, std::exchange(length_, 0)));
}

}  // namespace conclave
