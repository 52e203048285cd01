#include "common/network/tcp/socket_poller.h"

#include <glog/logging.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>

#include <cerrno>
#include <cstring>
#include <vector>

#include "common/base/error/error.h"

namespace conclave {
namespace {

constexpr int kMaxEventsPerWait = 64;

SocketPoller::Events EventsOf(uint32_t flags) {
  const bool is_broken = (flags & (EPOLLERR | EPOLLHUP)) != 0;
  const bool peer_closed = is_broken || (flags & EPOLLRDHUP) != 0;
  return {.readable = peer_closed || (flags & EPOLLIN) != 0,
          .writable = is_broken || (flags & EPOLLOUT) != 0,
          .peer_closed = peer_closed};
}

}  // namespace

SocketPoller::SocketPoller(Executor& executor)
    : executor_(executor),
      epoll_(epoll_create1(EPOLL_CLOEXEC)),
      stop_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  PCHECK(epoll_.get() >= 0 && stop_.get() >= 0) << "cannot create the descriptors to poll sockets";
  epoll_event event = {.events = EPOLLIN, .data = {.u64 = 0}};
  PCHECK(epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, stop_.get(), &event) == 0) << "epoll_ctl";
  thread_ = std::thread([this] { Run(); });
}

SocketPoller::~SocketPoller() {
  PCHECK(eventfd_write(stop_.get(), 1) == 0) << "eventfd";
  thread_.join();
}

absl::StatusOr<uint64_t> SocketPoller::Add(int socket, Watcher& watcher) {
  epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET,
                       .data = {.u64 = ++last_id_}};
  if (epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, socket, &event) != 0) {
    return MakeError(v1::OUT_OF_RESOURCES,
                     "the kernel cannot watch another socket: ", std::strerror(errno));
  }
  watchers_[last_id_] = &watcher;
  return last_id_;
}

void SocketPoller::Run() {
  pthread_setname_np(pthread_self(), "tcp-poll");
  epoll_event ready[kMaxEventsPerWait];
  for (;;) {
    const int count = epoll_wait(epoll_.get(), ready, kMaxEventsPerWait, -1);
    PCHECK(count >= 0 || errno == EINTR) << "epoll_wait";
    const LendingScope lending(executor_);
    for (int i = 0; i < count; ++i) {
      const uint64_t id = ready[i].data.u64;
      if (id == 0) return;
      executor_.Post([this, id, events = EventsOf(ready[i].events)] {
        const auto watcher = watchers_.find(id);
        if (watcher != watchers_.end()) watcher->second->OnReady(events);
      });
    }
  }
}

}  // namespace conclave
