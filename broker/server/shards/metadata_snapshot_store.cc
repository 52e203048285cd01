#include "broker/server/shards/metadata_snapshot_store.h"

#include <glog/logging.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"

namespace conclave::broker {

absl::Status MetadataSnapshotStore::Load() {
  const auto file = directory_.Open();
  if (!file.ok() || !*file) return file.status();
  v1::MetadataSnapshot snapshot;
  if (!snapshot.ParseFromString(*(*file)->data)) {
    return MakeError(v1::STORAGE_ERROR, "the newest file in ", directory_.path(),
                     " cannot be parsed; remove it");
  }
  history_ = {QuorumId::FromBytes(snapshot.image().quorum_id()).value_or(QuorumId()),
              {LogIndex(snapshot.position().index()), Term(snapshot.position().term())},
              snapshot.image().changed_unix_ms(),
              snapshot.image().term_started_unix_ms()};
  controllers_.assign(snapshot.controllers().begin(), snapshot.controllers().end());
  v1::RevocationRecord record;
  for (const v1::RevokedCertificate& certificate : snapshot.image().revoked_certificates()) {
    *record.mutable_certificate() = certificate;
    loaded_revocations_.Apply(record);
  }
  return absl::OkStatus();
}

void MetadataSnapshotStore::Update(std::vector<std::string> controllers) {
  executor_.CheckCurrent();
  history_ = image_.history();
  controllers_ = std::move(controllers);
  has_changed_ = true;
  if (std::exchange(partition_count_, image_.partition_count()) != image_.partition_count())
    is_urgent_ = true;
  MaybeWrite();
}

void MetadataSnapshotStore::Flush(std::function<void()> done) {
  executor_.CheckCurrent();
  on_flushed_ = std::move(done);
  is_urgent_ = true;
  MaybeWrite();
}

void MetadataSnapshotStore::MaybeWrite() {
  if (is_writing_) return;
  if (!has_changed_ || (pause_ && !is_urgent_)) {
    if (on_flushed_) std::exchange(on_flushed_, nullptr)();
    return;
  }
  if (pause_) executor_.Cancel(*pause_);
  is_urgent_ = false;
  has_changed_ = false;
  is_writing_ = true;
  background_.Post([this, contents = image_.contents(), controllers = controllers_] {
    v1::MetadataSnapshot snapshot = contents.ToSnapshot();
    for (const std::string& address : controllers) snapshot.add_controllers(address);
    const auto data = std::make_shared<const std::string>(snapshot.SerializeAsString());
    const MetadataPosition position = contents.history.position;
    const absl::Status status = directory_.Save({position.index, position.term, "", data});
    executor_.Post([this, bytes = data->size(), status] { OnWritten(bytes, status); });
  });
}

void MetadataSnapshotStore::OnWritten(size_t bytes, const absl::Status& status) {
  is_writing_ = false;
  Duration pause = kPause + Duration::Microseconds(static_cast<int64_t>(bytes));
  if (!status.ok()) {
    LOG(ERROR) << "cannot store the broker's copy of the metadata; the broker tries again: "
               << Describe(status);
    has_changed_ = true;
    pause = kPauseAfterFailure;
  }
  pause_ = executor_.PostAfter(pause, [this] {
    pause_.reset();
    MaybeWrite();
  });
  MaybeWrite();
}

}  // namespace conclave::broker
