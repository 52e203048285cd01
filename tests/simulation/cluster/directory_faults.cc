#include "tests/simulation/cluster/directory_faults.h"

#include <algorithm>
#include <string>

namespace conclave::cluster_sim {

using control_sim::ControlPlane;
using control_sim::SimDisk;

namespace {

bool CanSpareADisk(ControlPlane& plane, int broker) {
  return std::ranges::count_if(plane.DisksOf(broker), [](const SimDisk& disk) {
           return disk.is_used && disk.is_mounted;
         }) > 1;
}

}  // namespace

DirectoryFaults::DirectoryFaults(Cluster& cluster, const Random& random, Coverage& coverage,
                                 bool loses_disks)
    : FaultSchedule(cluster.scheduler(), random),
      cluster_(cluster),
      plane_(cluster.plane()),
      coverage_(coverage) {
  AddFault(0.6, 12, [this] { Unmount(); });
  AddFault(0.4, 15, [this] { Add(); });
  AddFault(0.5, 12, [this] { Freeze(); });
  if (loses_disks) AddFault(1, 2, [this] { Lose(); });
}

void DirectoryFaults::End() {
  Finish();
  MountAll();
}

int DirectoryFaults::AnyDisk(int broker) {
  for (;;) {
    const uint64_t disk = random().Below(ControlPlane::kMaxDisks);
    if (plane_.DisksOf(broker)[disk].is_used) return static_cast<int>(disk);
  }
}

void DirectoryFaults::Restart(int broker) {
  if (!plane_.IsUp(broker)) return;
  plane_.Kill(broker);
  plane_.Start(broker);
}

void DirectoryFaults::Unmount() {
  const int broker = plane_.AnyBroker(random());
  if (!CanSpareADisk(plane_, broker)) return;
  SimDisk& disk = plane_.DisksOf(broker)[static_cast<size_t>(AnyDisk(broker))];
  coverage_.Count("disks not mounted");
  plane_.WriteTrace(disk.path + " of " + ControlPlane::NameOf(broker) + " is not mounted");
  disk.is_mounted = false;
  Restart(broker);
  Later(Duration::Seconds(12), [this] { MountAll(); });
}

void DirectoryFaults::MountAll() {
  for (int broker = ControlPlane::kControllers; broker < plane_.nodes(); ++broker) {
    if (std::ranges::all_of(plane_.DisksOf(broker), &SimDisk::is_mounted)) continue;
    plane_.WriteTrace("mount the disks of " + ControlPlane::NameOf(broker));
    for (SimDisk& disk : plane_.DisksOf(broker)) disk.is_mounted = true;
    Restart(broker);
  }
}

void DirectoryFaults::Add() {
  const int broker = plane_.AnyBroker(random());
  const auto unused = std::ranges::find(plane_.DisksOf(broker), false, &SimDisk::is_used);
  if (unused == plane_.DisksOf(broker).end()) return;
  coverage_.Count("disks added");
  plane_.WriteTrace("add " + unused->path + " to " + ControlPlane::NameOf(broker));
  unused->is_used = true;
  Restart(broker);
}

void DirectoryFaults::Freeze() {
  const int broker = plane_.AnyBroker(random());
  coverage_.Count("disks frozen");
  plane_.FreezeDisk(broker, Duration::Seconds(random().Between(1, 15)), AnyDisk(broker));
}

void DirectoryFaults::Lose() {
  cluster_.ReadRotten();
  if (!cluster_.IsEverythingWhole()) return;
  const int broker = plane_.AnyBroker(random());
  if (plane_.IsRetired(broker)) return;
  const int disk = AnyDisk(broker);
  const bool is_removed = CanSpareADisk(plane_, broker) && random().Chance(0.5);
  coverage_.Count(is_removed ? "disks removed" : "disks replaced");
  cluster_.ExpectLostCopies(broker);
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) plane_.Kill(node);
  plane_.ReplaceDisk(broker, disk);
  plane_.DisksOf(broker)[static_cast<size_t>(disk)].is_used = !is_removed;
  After(Duration::Milliseconds(random().Between(7'000, 9'000)), [this, broker] {
    if (!plane_.IsUp(broker)) plane_.Start(broker);
    for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
      Later(Duration::Seconds(5), [this, node] {
        if (!plane_.IsUp(node)) plane_.Start(node);
      });
    }
  });
}

}  // namespace conclave::cluster_sim
