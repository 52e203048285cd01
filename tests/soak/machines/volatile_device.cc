// Serves an image through FUSE like a disk with a volatile write cache. A loop device on top of it
// turns each flush of its file system into an fsync of this file.
//
//   volatile_device IMAGE /dev/fd/N
//
// N is a descriptor of /dev/fuse that the caller has mounted on a file. Each 32-bit integer on
// stdin sets the duration of a flush in milliseconds. The end of stdin is a power loss.
#define FUSE_USE_VERSION 35

#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace {

void Require(bool has_succeeded, const char* what) {
  if (has_succeeded) return;
  std::perror(what);
  std::exit(1);
}

// Writes to the image at once, and remembers how to undo the writes since the last flush.
class CachedImage {
 public:
  explicit CachedImage(const char* path) : fd_(open(path, O_RDWR)) { Require(fd_ >= 0, path); }

  off_t size() const { return lseek(fd_, 0, SEEK_END); }

  std::string Read(off_t offset, size_t size) const {
    std::string bytes(size, '\0');
    const ssize_t count = pread(fd_, bytes.data(), size, offset);
    Require(count >= 0, "volatile_device cannot read its image");
    bytes.resize(static_cast<size_t>(count));
    return bytes;
  }

  void Write(off_t offset, std::string_view bytes) {
    const off_t end = offset + std::ssize(bytes);
    for (off_t at = offset - offset % kSectorBytes; at < end; at += kSectorBytes) {
      overwritten_.push_back({at, Read(at, kSectorBytes)});
    }
    Store(offset, bytes);
  }

  void Flush() { overwritten_.clear(); }

  // Leaves each sector with a random one of the versions that it has had since the last flush.
  void LosePower() {
    std::mt19937 random(std::random_device{}());
    std::bernoulli_distribution survives(std::array{0.0, 0.0, 0.5, 0.9}[random() % 4]);
    std::set<off_t> survivors;
    for (; !overwritten_.empty(); overwritten_.pop_back()) {
      const Sector& old = overwritten_.back();
      if (survives(random)) survivors.insert(old.offset);
      if (!survivors.contains(old.offset)) Store(old.offset, old.bytes);
    }
  }

 private:
  static constexpr off_t kSectorBytes = 4096;

  struct Sector {
    off_t offset;
    std::string bytes;
  };

  void Store(off_t offset, std::string_view bytes) {
    Require(pwrite(fd_, bytes.data(), bytes.size(), offset) == std::ssize(bytes),
            "volatile_device cannot write its image");
  }

  const int fd_;
  std::vector<Sector> overwritten_;
};

// Follows the commands on stdin.
class Control {
 public:
  // Waits until `fd` is readable. Returns false if the power fails first.
  bool AwaitRequest(int fd) {
    while (has_power_ && !Poll(fd, -1)) continue;
    return has_power_;
  }

  // Waits for the duration of a flush. Returns false if the power fails first.
  bool AwaitFlush() {
    const auto begin = std::chrono::steady_clock::now();
    while (has_power_) {
      const auto passed = (std::chrono::steady_clock::now() - begin) / std::chrono::milliseconds(1);
      if (passed >= flush_ms_) break;
      Poll(-1, static_cast<int>(flush_ms_ - passed));
    }
    return has_power_;
  }

 private:
  // Returns true if `fd` is readable.
  bool Poll(int fd, int timeout_ms) {
    pollfd inputs[] = {{STDIN_FILENO, POLLIN, 0}, {fd, POLLIN, 0}};
    Require(poll(inputs, 2, timeout_ms) >= 0, "volatile_device cannot poll");
    if (inputs[0].revents != 0) has_power_ = read(STDIN_FILENO, &flush_ms_, sizeof flush_ms_) > 0;
    return inputs[1].revents != 0;
  }

  bool has_power_ = true;
  int32_t flush_ms_ = 0;
};

struct Device {
  CachedImage image;
  Control control;
};

Device& DeviceOf(fuse_req_t request) { return *static_cast<Device*>(fuse_req_userdata(request)); }

fuse_lowlevel_ops Operations() {
  fuse_lowlevel_ops operations{};
  operations.getattr = [](fuse_req_t request, fuse_ino_t inode, fuse_file_info*) {
    struct stat attributes = {};
    attributes.st_ino = inode;
    attributes.st_mode = S_IFREG | 0600;
    attributes.st_nlink = 1;
    attributes.st_size = DeviceOf(request).image.size();
    fuse_reply_attr(request, &attributes, /*attr_timeout=*/1e9);
  };
  operations.open = [](fuse_req_t request, fuse_ino_t, fuse_file_info* file) {
    file->direct_io = 1;
    fuse_reply_open(request, file);
  };
  operations.read = [](fuse_req_t request, fuse_ino_t, size_t size, off_t offset, fuse_file_info*) {
    const std::string bytes = DeviceOf(request).image.Read(offset, size);
    fuse_reply_buf(request, bytes.data(), bytes.size());
  };
  operations.write = [](fuse_req_t request, fuse_ino_t, const char* bytes, size_t size,
                        off_t offset, fuse_file_info*) {
    DeviceOf(request).image.Write(offset, {bytes, size});
    fuse_reply_write(request, size);
  };
  operations.fsync = [](fuse_req_t request, fuse_ino_t, int, fuse_file_info*) {
    // After a power loss, the end of this process fails the request.
    if (!DeviceOf(request).control.AwaitFlush()) return;
    DeviceOf(request).image.Flush();
    fuse_reply_err(request, 0);
  };
  return operations;
}

}  // namespace

int main(int argc, char** argv) {
  Require(argc == 3, "usage: volatile_device IMAGE /dev/fd/N");
  Device device{CachedImage(argv[1]), {}};
  const fuse_lowlevel_ops operations = Operations();
  fuse_args arguments = FUSE_ARGS_INIT(1, argv);
  fuse_session* session = fuse_session_new(&arguments, &operations, sizeof operations, &device);
  Require(session != nullptr && fuse_session_mount(session, argv[2]) == 0, argv[2]);
  fuse_buf request{};
  while (device.control.AwaitRequest(fuse_session_fd(session))) {
    Require(fuse_session_receive_buf(session, &request) > 0, "volatile_device has lost its mount");
    fuse_session_process_buf(session, &request);
  }
  device.image.LosePower();
}
