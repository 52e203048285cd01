#include "tests/simulation/link/backup_check.h"

#include <algorithm>
#include <map>

#include "absl/status/status.h"
#include "broker/bucket/metadata_backups.h"
#include "broker/server/bucket/backup_survey.h"
#include "broker/server/bucket/restore_cut.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::link_sim {
namespace {

absl::Status CheckBackupOf(Site& site) {
  bucket::BucketWorld world;
  world.store.objects() = site.plane().bucket().objects();
  ASSIGN_OR_RETURN(const auto backup, world.Wait(bucket::LoadMetadataBackup(world.client)));
  v1::CutChoice choice;
  choice.set_may_rewind_groups(true);
  v1::ReportBucketRequest plan;
  *plan.mutable_backup() = backup.value_or(v1::MetadataBackup());
  ASSIGN_OR_RETURN(auto restored,
                   world.Wait(broker::SurveyBackup(world.client, site.history().image(), plan)));
  RETURN_IF_ERROR(world.Wait(
      broker::ChooseRestoreCut(world.client, bucket::OwnerNumber(1), choice, plan, restored)));
  std::map<Place, Offset> ends;
  for (const v1::RestoredTopic& topic : restored.topics()) {
    for (int i = 0; i < topic.partitions_size(); ++i)
      ends[{topic.name(), i}] = Offset(topic.partitions(i).log_end_offset());
  }
  for (int i = 0; i < restored.topics_size(); ++i) {
    for (const v1::GroupPositions& group : plan.cut().topics(i).groups()) {
      for (const auto& position : group.positions()) {
        const Place input{restored.topics(i).name(), position.partition()};
        for (const auto& [output, end] :
             site.history().ResultsOf(group.group(), input, Offset(position.offset()))) {
          site.coverage().Count("restored results checked");
          if (ends[output] < end &&
              std::ranges::count(restored.cut().uncopied_topics(), output.topic) == 0)
            site.Check("after a restore, " + group.group() + " skips work in " + input.text() +
                       ", whose results in " + output.text() + " are lost");
        }
      }
    }
  }
  return absl::OkStatus();
}

}  // namespace

void CheckRestoreSkipsNothing(Site& site) {
  if (const absl::Status planned = CheckBackupOf(site); !planned.ok())
    site.Check("a restore would fail: " + Describe(planned));
}

}  // namespace conclave::link_sim
