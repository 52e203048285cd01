#include "common/network/tcp/frame_assembler.h"

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

namespace conclave {
namespace {

constexpr size_t kLengthBytes = 4;
constexpr size_t kMaxPieceBytes = size_t{2} << 20;

}  // namespace

void FrameAssembler::Add(std::string_view bytes) {
  bytes.remove_prefix(Fill(bytes));
  backlog_.erase(0, std::exchange(used_, 0));
  backlog_.append(bytes);
}

std::optional<uint32_t> FrameAssembler::NextLength() const {
  if (has_begun_ || unassigned().size() < kLengthBytes) return std::nullopt;
  uint32_t length = 0;
  for (const char byte : unassigned().substr(0, kLengthBytes)) {
    length = length << 8 | static_cast<uint8_t>(byte);
  }
  return length;
}

void FrameAssembler::Begin() {
  unallocated_ = *NextLength();
  has_begun_ = true;
  used_ += kLengthBytes;
  Filled(0);
  used_ += Fill(unassigned());
  if (used_ < backlog_.size()) return;
  // An idle connection keeps no memory.
  std::string().swap(backlog_);
  used_ = 0;
}

void FrameAssembler::Filled(size_t bytes) {
  filled_ += bytes;
  if (filled_ < piece_.size()) return;
  if (std::exchange(filled_, 0) > 0) frame_.Append(std::exchange(piece_, Slice()));
  if (unallocated_ == 0) return;
  const size_t size = std::min(unallocated_, kMaxPieceBytes);
  unallocated_ -= size;
  // The memory is not initialized, so the kernel provides its pages only when bytes arrive.
  const std::shared_ptr<char[]> memory(new char[size]);
  piece_ = Slice(memory, memory.get(), size);
}

size_t FrameAssembler::Fill(std::string_view bytes) {
  size_t taken = 0;
  while (taken < bytes.size() && !Missing().empty()) {
    const size_t size = std::min(bytes.size() - taken, Missing().size());
    std::memcpy(Missing().data(), bytes.data() + taken, size);
    taken += size;
    Filled(size);
  }
  return taken;
}

std::optional<Buffer> FrameAssembler::Take() {
  if (!has_begun_ || !Missing().empty()) return std::nullopt;
  has_begun_ = false;
  return std::exchange(frame_, Buffer());
}

}  // namespace conclave
