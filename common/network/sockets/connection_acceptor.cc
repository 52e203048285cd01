#include "common/network/sockets/connection_acceptor.h"

#include <glog/logging.h>
#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <cerrno>
#include <utility>

#include "common/base/process/open_files.h"

namespace conclave {
namespace {

// The number of connections to accept from one listener before the other listeners get their turn.
constexpr int kMaxAcceptsPerTurn = 32;
constexpr int kPauseMs = 100;

// Returns true if an error of accept(2) concerns only the connection that was to be accepted. The
// acceptor then continues with the next connection.
bool ConcernsOnlyOneConnection(int error) {
  switch (error) {
    case EINTR:
    case ECONNABORTED:
    case EPERM:
    case EPROTO:
    case ENOPROTOOPT:
    case ENETDOWN:
    case ENETUNREACH:
    case EHOSTDOWN:
    case EHOSTUNREACH:
    case ENONET:
    case EOPNOTSUPP:
    case ETIMEDOUT:
      return true;
    default:
      return false;
  }
}

}  // namespace

ConnectionAcceptor::ConnectionAcceptor(std::vector<FileDescriptor> listeners, Take take)
    : listeners_(std::move(listeners)),
      take_(std::move(take)),
      stop_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  PCHECK(stop_.get() >= 0) << "eventfd";
  thread_ = std::thread([this] { Run(); });
}

ConnectionAcceptor::~ConnectionAcceptor() {
  PCHECK(eventfd_write(stop_.get(), 1) == 0) << "eventfd";
  thread_.join();
}

void ConnectionAcceptor::Run() {
  pthread_setname_np(pthread_self(), "accept");
  // The first element is the eventfd that ends the thread.
  std::vector<pollfd> waiting = {{stop_.get(), POLLIN, 0}};
  for (const FileDescriptor& listener : listeners_) waiting.push_back({listener.get(), POLLIN, 0});
  bool pause = false;
  for (;;) {
    // After a failure, poll only the eventfd for a moment. The waiting connections would otherwise
    // wake this thread again at once.
    const int ready = poll(waiting.data(), pause ? 1 : waiting.size(), pause ? kPauseMs : -1);
    PCHECK(ready >= 0 || errno == EINTR) << "poll";
    if (ready > 0 && waiting[0].revents != 0) return;
    if (std::exchange(pause, false) || ready < 0) continue;
    for (size_t i = 1; i < waiting.size(); ++i) {
      if (waiting[i].revents != 0 && !AcceptSome(waiting[i].fd)) pause = true;
    }
  }
}

bool ConnectionAcceptor::AcceptSome(int listener) {
  for (int i = 0; i < kMaxAcceptsPerTurn; ++i) {
    FileDescriptor connection(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (connection.get() >= 0) {
      PassOn(listener, std::move(connection));
      continue;
    }
    if (errno == EAGAIN || errno == EWOULDBLOCK) return true;
    if (ConcernsOnlyOneConnection(errno)) continue;
    PLOG_EVERY_N(ERROR, 100) << "cannot accept new connections for now; they wait. If the "
                                "limit of open files was reached, raise it (ulimit -n)";
    return false;
  }
  return true;
}

void ConnectionAcceptor::PassOn(int listener, FileDescriptor connection) {
  if (!LeavesDescriptors(connection.get(), kDescriptorsBesideConnections)) {
    LOG_EVERY_N(ERROR, 100) << "closed a new connection, because the process is close to its "
                               "limit of open files. Raise the limit (ulimit -n), or connect "
                               "fewer clients";
    return;
  }
  take_(listener, connection.Release());
}

}  // namespace conclave
