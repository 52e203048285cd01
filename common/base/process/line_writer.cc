#include "common/base/process/line_writer.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <utility>

namespace conclave {
namespace {

bool WriteWholeLine(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(descriptor, text.data(), text.size());
    if (written >= 0) {
      text.remove_prefix(static_cast<size_t>(written));
    } else if (errno == EAGAIN) {
      pollfd writable = {descriptor, POLLOUT, 0};
      poll(&writable, 1, -1);
    } else if (errno != EINTR) {
      return false;
    }
  }
  return true;
}

}  // namespace

LineWriter::LineWriter(int descriptor, size_t max_bytes, DescribeGap describe_gap)
    : descriptor_(descriptor), max_bytes_(max_bytes), describe_gap_(std::move(describe_gap)) {
  // The thread may start before TerminationSignals exists, and must never receive those signals.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  thread_ = std::thread([this] { Run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

LineWriter::~LineWriter() {
  {
    const MutexLock lock(mutex_);
    is_ending_ = true;
  }
  changed_.NotifyAll();
  thread_.join();
}

void LineWriter::Add(std::string line) {
  const MutexLock lock(mutex_);
  if (!lines_.empty() && bytes_ + line.size() > max_bytes_) {
    ++lines_.back().dropped_after;
    ++dropped_;
    return;
  }
  bytes_ += line.size();
  lines_.push_back({std::move(line)});
  changed_.NotifyAll();
}

bool LineWriter::Flush(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const MutexLock lock(mutex_);
  while (!lines_.empty() && changed_.WaitUntil(mutex_, deadline)) {
  }
  return lines_.empty();
}

uint64_t LineWriter::dropped() const {
  const MutexLock lock(mutex_);
  return dropped_;
}

void LineWriter::Run() {
  pthread_setname_np(pthread_self(), "log");
  while (const std::string* text = AwaitLine()) FinishLine(WriteWholeLine(descriptor_, *text));
}

const std::string* LineWriter::AwaitLine() {
  const MutexLock lock(mutex_);
  while (lines_.empty() && !is_ending_) changed_.Wait(mutex_);
  return lines_.empty() ? nullptr : &lines_.front().text;
}

void LineWriter::FinishLine(bool is_written) {
  const MutexLock lock(mutex_);
  if (!is_written) ++dropped_;
  const uint64_t gap = lines_.front().dropped_after;
  bytes_ -= lines_.front().text.size();
  lines_.pop_front();
  if (gap > 0) {
    lines_.push_front({describe_gap_(gap)});
    bytes_ += lines_.front().text.size();
  }
  changed_.NotifyAll();
}

}  // namespace conclave
