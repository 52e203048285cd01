#include "controller/core/health/directory_health.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/data/metadata/demotion.h"
#include "controller/core/health/full_disk_advice.h"

namespace conclave::controller {
namespace {

v1::HealthFinding DiskFinding(const Broker& broker, const std::string& what,
                              const std::string& cause, const std::string& next_step) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_BROKER_DISK);
  finding.set_broker_id(broker.id.value());
  finding.set_what(absl::StrCat("broker ", broker.id.value(), " (", broker.endpoint, ") ", what));
  finding.set_cause(cause);
  finding.set_next_step(next_step);
  return finding;
}

// Returns a text that names the directory, unless the broker has only one.
std::string InDirectory(const Broker& broker, const std::string& path) {
  return broker.directories.size() == 1 ? "" : absl::StrCat(" in ", path);
}

v1::HealthFinding FullDisk(const MetadataImage& image, const Broker& broker,
                           const v1::DirectoryDescription& directory) {
  const auto led = std::ranges::count_if(image.PartitionsLedBy(broker.id), [&](const auto& id) {
    return image.FindPartition(id)->DirectoryOn(broker.id).ToBytes() == directory.id();
  });
  const std::string where = InDirectory(broker, directory.path());
  return DiskFinding(
      broker,
      absl::StrCat("has a full disk and refuses new records", where, "; it leads ", led,
                   led == 1 ? " partition" : " partitions", where.empty() ? "" : " there"),
      directory.problem(), FullDiskAdvice(image, broker.id));
}

v1::HealthFinding StrayLogsFinding(const Broker& broker,
                                   const v1::DirectoryDescription& directory) {
  const int count = directory.stray_log_count();
  v1::HealthFinding finding = DiskFinding(
      broker,
      absl::StrCat("keeps ", count, count == 1 ? " unused log" : " unused logs", " in ",
                   directory.path(), "/stray"),
      "such a log may have the only copy of some records, so the broker never deletes it",
      "Run 'conclave broker list-stray'. Restore what you need ('Stray logs' in "
      "docs/emergencies.md), and delete the rest with 'conclave broker delete-stray'");
  finding.set_problem(v1::HEALTH_PROBLEM_STRAY_LOGS);
  finding.set_is_warning(true);
  return finding;
}

}  // namespace

std::vector<v1::HealthFinding> FindHangingDisks(const Broker& broker,
                                                const ReplicaReports& reports) {
  std::vector<v1::HealthFinding> findings;
  for (const BrokerDirectory& directory : broker.directories) {
    if (directory.offline || !reports.DiskOf(broker.id, directory.id).hangs) continue;
    findings.push_back(DiskFinding(
        broker, "has stood still for more than 5 s" + InDirectory(broker, directory.path),
        "within the last minute its disk hung, its process was paused, or the machine was "
        "overloaded",
        "If it happens again, check the disk and the kernel's log on that machine. Other brokers "
        "lead its partitions until it has worked for a minute; then this entry disappears"));
  }
  return findings;
}

std::vector<v1::HealthFinding> FindDirectoryProblems(const MetadataImage& image,
                                                     const Broker& broker,
                                                     const v1::DescribeBrokerResponse& answer) {
  std::vector<v1::HealthFinding> findings;
  for (const v1::DirectoryDescription& directory : answer.directories()) {
    if (directory.stray_log_count() > 0) findings.push_back(StrayLogsFinding(broker, directory));
    if (directory.state() == v1::DIRECTORY_STATE_FULL) {
      findings.push_back(FullDisk(image, broker, directory));
    } else if (directory.state() == v1::DIRECTORY_STATE_WRITES_FAIL) {
      findings.push_back(DiskFinding(
          broker, "cannot write records to its disk" + InDirectory(broker, directory.path()),
          directory.problem(),
          "Check the disk, its quotas and the kernel's log on that machine. Other replicas lead "
          "its partitions where possible, and the broker keeps trying"));
    } else if (directory.state() == v1::DIRECTORY_STATE_OFFLINE) {
      findings.push_back(DiskFinding(
          broker,
          absl::StrCat("works without its directory ", directory.path(), ", which is offline"),
          directory.problem(),
          "Repair or mount the disk, and restart the broker. If the data is lost, follow 'Replace "
          "a disk' in docs/operations.md"));
    }
  }
  return findings;
}

std::vector<v1::HealthFinding> FindSlowness(const MetadataImage& image, const Broker& broker,
                                            const ReplicaReports& reports) {
  std::vector<v1::HealthFinding> findings;
  if (IsDemotedByOperator(image, broker.id)) {
    findings.push_back(DiskFinding(broker, "is demoted", "an operator has demoted it",
                                   absl::StrCat("When it works well again, or if another broker is "
                                                "slower, run 'conclave broker demote ",
                                                broker.id.value(), " --undo'")));
    findings.back().set_lasts(true);
  }
  for (const BrokerDirectory& directory : broker.directories) {
    const auto verdict = reports.slowness().VerdictOn(directory.id);
    if (verdict.evidence.empty()) continue;
    findings.push_back(DiskFinding(
        broker,
        absl::StrCat("is slow", InDirectory(broker, directory.path),
                     directory.is_demoted ? ", and is demoted" : ", but is not demoted"),
        verdict.evidence,
        absl::StrCat("Check the disk, the CPU and the network of that machine. This entry "
                     "disappears when the broker has worked well for ",
                     verdict.recovery_time.milliseconds() / 1000,
                     " s. See 'A broker is slow' in docs/operations.md")));
    findings.back().set_is_warning(!directory.is_demoted);
  }
  for (v1::HealthFinding& finding : findings) finding.set_problem(v1::HEALTH_PROBLEM_BROKER_SLOW);
  return findings;
}

}  // namespace conclave::controller
