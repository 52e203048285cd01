#include "common/network/sockets/pending_logins.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <pthread.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/network/sockets/connection_counters.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/network/sockets/work_allowance.h"

namespace conclave {
namespace {

constexpr std::chrono::milliseconds kCheckInterval{100};
// The pool of an address has this many units for each connection that it may open in a second. By
// default, that is enough for 3,000 calls that wait for the logins of their connections.
constexpr int64_t kPoolUnitsPerConnection = 50;

// Removes the zone of a link-local IPv6 address, because libraries write it in different ways.
std::string WithoutZone(std::string peer) {
  const size_t zone = peer.find('%');
  return zone == std::string::npos ? peer : peer.erase(zone, peer.rfind(']') - zone);
}

// One IPv6 host can use all addresses of its network, so they count as one source.
std::string SourceOf(const std::string& peer) {
  const std::string host = peer.substr(0, peer.rfind(':'));
  char address[16];
  const bool is_ipv6 = host.starts_with('[') &&
                       inet_pton(AF_INET6, host.substr(1, host.size() - 2).c_str(), address) == 1;
  return is_ipv6 ? "[" + std::string(address, 8) : host;
}

}  // namespace

std::shared_ptr<PendingLogins> PendingLogins::For(const ServerOptions& options,
                                                  size_t connections) {
  if (options.tls == nullptr ? !options.needs_login_without_tls : options.accepts_plain_text)
    return nullptr;
  return std::make_shared<PendingLogins>(
      Limits{.connections_per_second = options.connections_per_second, .connections = connections});
}

PendingLogins::PendingLogins(Limits limits) : limits_(limits), thread_([this] { Run(); }) {}

PendingLogins::~PendingLogins() {
  {
    const MutexLock lock(mutex_);
    is_stopping_ = true;
    wake_.NotifyAll();
  }
  thread_.join();
}

bool PendingLogins::Admit(int socket) {
  const std::string peer = WithoutZone(PeerOf(socket));
  // A connection has no address if the client has reset it already.
  if (peer == "unknown") return false;
  const std::string source = SourceOf(peer);
  const SteadyTime now = std::chrono::steady_clock::now();
  const MutexLock lock(mutex_);
  Recent& recent = RecentOf(source, now);
  if (++recent.connections > limits_.connections_per_second) {
    ++ProcessConnectionCounters().too_frequent;
    LOG_EVERY_T(WARNING, 5) << "closed a new connection of " << peer
                            << ", because its address has opened more than "
                            << limits_.connections_per_second
                            << " in a second. If many clients share that address, raise "
                               "security.connections.per.second";
    return false;
  }
  if (const auto same = connections_.find(peer); same != connections_.end()) {
    Evict(same, "a newer connection has the same address and port");
  }
  if (connections_.size() >= limits_.connections) MakeRoom();
  if (connections_.empty()) wake_.NotifyAll();
  connections_.emplace(peer, Connection{SocketReference(socket), source, now,
                                        WorkAllowance::Create(socket, recent.work)});
  ++pending_by_source_[source];
  size_ = connections_.size();
  return true;
}

PendingLogins::Recent& PendingLogins::RecentOf(const std::string& source, SteadyTime now) {
  if (now - second_began_ >= std::chrono::seconds(1)) {
    second_began_ = now;
    recent_by_source_.clear();
  }
  Recent& recent = recent_by_source_[source];
  if (recent.work == nullptr) {
    recent.work = std::make_shared<std::atomic<int64_t>>(kPoolUnitsPerConnection *
                                                         limits_.connections_per_second);
  }
  return recent;
}

void PendingLogins::MakeRoom() {
  auto victim = connections_.end();
  int most = 0;
  for (auto each = connections_.begin(); each != connections_.end(); ++each) {
    const int count = pending_by_source_[each->second.source];
    if (count < most || (count == most && each->second.accepted_at >= victim->second.accepted_at))
      continue;
    victim = each;
    most = count;
  }
  Evict(victim, "too many connections are waiting for their login");
}

void PendingLogins::Evict(Connections::iterator connection, const char* reason) {
  if (connection->second.socket.IsOpen()) {
    ++ProcessConnectionCounters().evicted;
    LOG_EVERY_T(WARNING, 5) << "closed the connection of " << connection->first
                            << ", which has not logged in, because " << reason;
    connection->second.socket.Shutdown();
  }
  Remove(connection);
}

void PendingLogins::Remove(Connections::iterator connection) {
  if (--pending_by_source_[connection->second.source] == 0)
    pending_by_source_.erase(connection->second.source);
  connections_.erase(connection);
  size_ = connections_.size();
}

void PendingLogins::MarkLoggedIn(const std::string& peer) {
  if (empty()) return;
  const MutexLock lock(mutex_);
  const auto found = connections_.find(WithoutZone(peer));
  if (found == connections_.end()) return;
  found->second.work->Lift();
  Remove(found);
}

void PendingLogins::CountRefusedCall(const std::string& peer) {
  const MutexLock lock(mutex_);
  const auto found = connections_.find(WithoutZone(peer));
  if (found == connections_.end() || ++found->second.refused_calls <= limits_.refused_calls) return;
  Evict(found, "it has made too many calls");
}

void PendingLogins::Run() {
  pthread_setname_np(pthread_self(), "logins");
  const MutexLock lock(mutex_);
  while (!is_stopping_) {
    if (connections_.empty()) {
      wake_.Wait(mutex_);
      continue;
    }
    wake_.WaitFor(mutex_, kCheckInterval);
    RemoveClosedAndLate();
    LimitBytes();
  }
}

void PendingLogins::RemoveClosedAndLate() {
  const SteadyTime late = std::chrono::steady_clock::now() - limits_.time;
  for (auto next = connections_.begin(); next != connections_.end();) {
    const auto each = next++;
    if (!each->second.socket.IsOpen()) {
      Remove(each);
    } else if (each->second.accepted_at <= late) {
      ++ProcessConnectionCounters().timed_out;
      LOG_EVERY_T(INFO, 60) << "closed the connection of " << each->first
                            << ", because it has not logged in within " << limits_.time.count()
                            << " ms";
      each->second.socket.Shutdown();
      Remove(each);
    }
  }
}

void PendingLogins::LimitBytes() {
  std::vector<std::pair<uint64_t, std::string>> sizes;
  uint64_t total = 0;
  for (const auto& [peer, connection] : connections_) {
    total += sizes.emplace_back(connection.socket.ReceivedBytes(), peer).first;
  }
  std::ranges::sort(sizes);
  for (; total > limits_.received_bytes; sizes.pop_back()) {
    total -= sizes.back().first;
    Evict(connections_.find(sizes.back().second), "it has sent too many bytes");
  }
}

}  // namespace conclave
