#include "tests/bench/ceilings/replicate.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <memory>

#include "common/base/clock/system_clock.h"
#include "tools/measure/pacer.h"

namespace conclave::bench {
namespace {

constexpr size_t kReplicaFileBytes = 4 << 20;
constexpr size_t kMaxRequestBytes = 1 << 20;

struct ReplicaProcess {
  pid_t pid = 0;
  int port = 0;
};

// Returns a file without a name whose blocks are all written, so that a sync changes no metadata.
int OpenWrittenFile(const std::string& dir) {
  const int fd = open(dir.c_str(), O_TMPFILE | O_WRONLY, 0600);
  PCHECK(fd >= 0) << "cannot create a file in " << dir;
  // Larger writes would create large pages in the cache, which make each small sync slower.
  const std::string page(4096, '\0');
  for (size_t size = 0; size < kReplicaFileBytes; size += page.size()) {
    PCHECK(write(fd, page.data(), page.size()) == static_cast<ssize_t>(page.size())) << dir;
  }
  PCHECK(fsync(fd) == 0) << dir;
  return fd;
}

[[noreturn]] void RunReplica(int fd, Link& source,
                             const std::vector<std::unique_ptr<Link>>& followers) {
  const std::string acknowledgement(16, 'a');
  std::string records, answer;
  for (size_t position = 0;; position += records.size()) {
    source.Receive(records);
    for (const auto& follower : followers) follower->Send(records);
    if (position + records.size() > kReplicaFileBytes) position = 0;
    PCHECK(pwrite(fd, records.data(), records.size(), static_cast<off_t>(position)) ==
           static_cast<ssize_t>(records.size()));
    PCHECK(fdatasync(fd) == 0);
    for (const auto& follower : followers) follower->Receive(answer);
    source.Send(acknowledgement);
  }
}

ReplicaProcess StartReplica(Transport transport, const std::string& dir,
                            const std::vector<ReplicaProcess>& followers) {
  int ends[2];
  PCHECK(pipe(ends) == 0);
  ReplicaProcess replica{.pid = fork()};
  PCHECK(replica.pid >= 0);
  if (replica.pid == 0) {
    PCHECK(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0);
    const int fd = OpenWrittenFile(dir);
    std::vector<std::unique_ptr<Link>> links;
    for (const auto& follower : followers) links.push_back(ConnectLink(transport, follower.port));
    const auto source = AcceptLink(
        transport, [&](int port) { PCHECK(write(ends[1], &port, sizeof(port)) == sizeof(port)); });
    RunReplica(fd, *source, links);
  }
  close(ends[1]);
  CHECK(read(ends[0], &replica.port, sizeof(int)) == sizeof(int)) << "a replica did not start";
  close(ends[0]);
  return replica;
}

double CpuSecondsOf(const std::vector<ReplicaProcess>& replicas) {
  double seconds = 0;
  for (const ReplicaProcess& replica : replicas) {
    clockid_t clock;
    timespec time;
    CHECK(clock_getcpuclockid(replica.pid, &clock) == 0 && clock_gettime(clock, &time) == 0);
    seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
  }
  return seconds;
}

tools::Histogram SendRecords(Link& leader, const ReplicationLoad& load, uint64_t records) {
  const SystemClock clock;
  const tools::SleepUntil sleep_until = tools::SystemSleep();
  const tools::Schedule schedule(clock.Now(), load.per_second);
  tools::Histogram latency;
  std::string answer;
  for (uint64_t first = 0; first < records;) {
    sleep_until(schedule.DueAt(first));
    uint64_t end = first + 1;
    while (end < records && schedule.DueAt(end) <= clock.Now() &&
           (end - first) * load.record_bytes < kMaxRequestBytes) {
      ++end;
    }
    leader.Send(std::string((end - first) * load.record_bytes, 'r'));
    leader.Receive(answer);
    for (const MonotonicTime now = clock.Now(); first < end; ++first) {
      latency.Add(static_cast<uint64_t>((now - schedule.DueAt(first)).nanoseconds()));
    }
  }
  return latency;
}

}  // namespace

ReplicationOutcome Replicate(const ReplicationLoad& load) {
  std::vector<ReplicaProcess> replicas;
  for (size_t i = 1; i < load.dirs.size(); ++i) {
    replicas.push_back(StartReplica(load.transport, load.dirs[i], {}));
  }
  replicas.insert(replicas.begin(), StartReplica(load.transport, load.dirs[0], replicas));
  const std::unique_ptr<Link> leader = ConnectLink(load.transport, replicas[0].port);
  SendRecords(*leader, load, load.warm_up_records);
  const double cpu_before = CpuSecondsOf(replicas);
  ReplicationOutcome outcome{.latency = SendRecords(*leader, load, load.records)};
  outcome.cpu_seconds = CpuSecondsOf(replicas) - cpu_before;
  // All replicas stop first. Otherwise one would report the end of another as an error.
  for (const int signal : {SIGSTOP, SIGKILL}) {
    for (const ReplicaProcess& replica : replicas) {
      PCHECK(kill(replica.pid, signal) == 0 && waitpid(replica.pid, nullptr, WUNTRACED) > 0);
    }
  }
  return outcome;
}

}  // namespace conclave::bench
