#include "broker/server/metadata_update.h"

#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::broker {
namespace {

MetadataPosition FromProto(const v1::MetadataPosition& proto) {
  return {LogIndex(proto.index()), Term(proto.term())};
}

}  // namespace

absl::Status ApplyUpdate(const v1::WatchMetadataResponse& update, MetadataImage& image,
                         MetadataDelta& delta) {
  if (update.has_image()) {
    const MetadataPosition position = FromProto(update.image_position());
    if (position.index < image.position().index) {
      return MakeError(v1::METADATA_BEHIND, "the controller sent the metadata of index ",
                       position.index.value(), ", but this broker already has index ",
                       image.position().index.value());
    }
    ASSIGN_OR_RETURN(auto newer, MetadataImage::FromProto(update.image(), position));
    delta.Merge(DeltaBetween(image, newer));
    image = std::move(newer);
  }
  for (const v1::CommittedBatch& batch : update.batches()) {
    const MetadataPosition position = FromProto(batch.position());
    if (position.index <= image.position().index) continue;
    RETURN_IF_ERROR(image.Apply(position, batch.batch(), &delta));
  }
  return absl::OkStatus();
}

}  // namespace conclave::broker
