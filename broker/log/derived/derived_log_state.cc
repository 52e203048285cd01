#include "broker/log/derived/derived_log_state.h"

#include <glog/logging.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "broker/log/checkpoints/sealed_json.h"
#include "broker/log/derived/producer_json.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

constexpr int kDerivedStateVersion = 1;

// Returns true if `status` means that the file is missing, is damaged, or has another version. The
// file is then rebuilt from the batches that are still in the log.
bool MeansRebuild(const absl::Status& status, const std::string& path) {
  if (absl::IsNotFound(status)) return true;
  const v1::ErrorCode code = ErrorCodeOf(status);
  if (code != v1::STORAGE_ERROR && code != v1::UNSUPPORTED_VERSION) return false;
  LOG(WARNING) << path << " is rebuilt from the log: " << status.message();
  return true;
}

// Returns the contents of the file `leader-epochs`, complete up to the offset `through`.
nlohmann::json EpochsJson(const EpochCache& epochs, Offset through) {
  nlohmann::json entries = nlohmann::json::array();
  for (const EpochStart& start : epochs.starts()) {
    if (start.start >= through) break;
    entries.push_back({start.epoch.value(), start.start.value()});
  }
  return {{"epochs", std::move(entries)}, {"through", through.value()}};
}

// Returns the contents of the file `producers`, complete up to the offset `through`.
nlohmann::json ProducersJson(const DerivedLogState& state, Offset through) {
  nlohmann::json json = {{"producers", ProducersToJson(state.producers().producers())},
                         {"through", through.value()}};
  if (!state.transactions().empty())
    json["transactions"] = TransactionsToJson(state.transactions());
  return json;
}

absl::Status WriteTemporary(FileSystem& fs, const std::string& path, nlohmann::json contents,
                            std::vector<std::shared_ptr<File>>& files) {
  auto file = WriteTemporaryFile(fs, path, SealJson(kDerivedStateVersion, std::move(contents)));
  if (file.ok()) files.push_back(*std::move(file));
  return file.status();
}

}  // namespace

absl::Status DerivedLogState::LoadEpochs() {
  epochs_.Clear();
  epochs_through_ = Offset(0);
  const std::string path = JoinPath(directory_, kLeaderEpochsFile);
  const auto json = ReadSealedJson(fs_, path, kDerivedStateVersion);
  if (!json.ok()) return MeansRebuild(json.status(), path) ? absl::OkStatus() : json.status();
  try {
    EpochCache read;
    for (const auto& entry : json->at("epochs")) {
      read.AddBatch(LeaderEpoch(entry.at(0).get<int32_t>()), Offset(entry.at(1).get<int64_t>()));
    }
    const Offset through(json->at("through").get<int64_t>());
    epochs_ = std::move(read);
    epochs_through_ = through;
  } catch (const nlohmann::json::exception& e) {
    LOG(WARNING) << path << " is rebuilt from the log: " << e.what();
  }
  return absl::OkStatus();
}

absl::Status DerivedLogState::LoadProducers() {
  producers_.Clear();
  transactions_ = {};
  producers_through_ = Offset(0);
  const std::string path = JoinPath(directory_, kProducersFile);
  const auto json = ReadSealedJson(fs_, path, kDerivedStateVersion);
  if (!json.ok()) return MeansRebuild(json.status(), path) ? absl::OkStatus() : json.status();
  try {
    for (auto& [id, producer] : ProducersFromJson(json->at("producers"))) {
      producers_.Restore(id, std::move(producer));
    }
    if (json->contains("transactions"))
      transactions_ = TransactionsFromJson(json->at("transactions"));
    producers_through_ = Offset(json->at("through").get<int64_t>());
  } catch (const nlohmann::json::exception& e) {
    LOG(WARNING) << path << " is rebuilt from the log: " << e.what();
    producers_.Clear();
  }
  return absl::OkStatus();
}

absl::Status DerivedLogState::StoreEpochs(Offset through) {
  epochs_limit_ = std::max(epochs_limit_, through);
  RETURN_IF_ERROR(WriteSealedJson(fs_, JoinPath(directory_, kLeaderEpochsFile),
                                  kDerivedStateVersion, EpochsJson(epochs_, through)));
  epochs_through_ = epochs_limit_ = through;
  epochs_changed_ = !epochs_.starts().empty() && epochs_.starts().back().start >= through;
  return absl::OkStatus();
}

absl::Status DerivedLogState::StoreProducers(Offset through) {
  producers_limit_ = std::max(producers_limit_, through);
  absl::Status status = WriteSealedJson(fs_, JoinPath(directory_, kProducersFile),
                                        kDerivedStateVersion, ProducersJson(*this, through));
  if (!status.ok()) return status;
  producers_through_ = producers_limit_ = through;
  expired_when_stored_ = expired_;
  return status;
}

size_t DerivedLogState::ExpireProducers(const ProducerState::Expiry& expiry) {
  const size_t count = producers_.Expire(expiry, transactions_);
  expired_ += count;
  return count;
}

bool DerivedLogState::TruncateProducers(Offset end) {
  const bool has_lost_marker = transactions_.TruncateTo(end);
  return producers_.TruncateTo(end) || has_lost_marker;
}

absl::Status DerivedLogState::Load(Offset log_start, Offset log_end) {
  RETURN_IF_ERROR(LoadEpochs());
  RETURN_IF_ERROR(LoadProducers());
  const bool epochs_too_far = epochs_through_ > log_end;
  const bool producers_too_far = producers_through_ > log_end;
  if (epochs_.TruncateTo(std::min(epochs_through_, log_end))) epochs_changed_ = true;
  if (producers_too_far && TruncateProducers(log_end)) {
    // The producers that were stored no longer match the log, so rebuild them from its start.
    producers_through_ = Offset(0);
  }
  epochs_noted_ = std::min(epochs_through_, log_end);
  producers_noted_ = std::min(producers_through_, log_end);
  if (epochs_too_far) {
    RETURN_IF_ERROR(StoreEpochs(epochs_noted_));
  }
  if (producers_too_far) {
    RETURN_IF_ERROR(StoreProducers(producers_noted_));
  }
  epochs_noted_ = std::max(epochs_noted_, log_start);
  producers_noted_ = std::max(producers_noted_, log_start);
  if (producers_through_ == Offset(0)) BeginReplay(log_start);
  return absl::OkStatus();
}

void DerivedLogState::FinishLoad(Offset log_start) {
  producers_.EndReplay();
  TrimTo(log_start);
}

void DerivedLogState::BeginReplay(Offset log_start) {
  producers_.BeginReplay(log_start);
  transactions_ = {};
  producers_noted_ = log_start;
}

void DerivedLogState::TrimTo(Offset start) {
  if (epochs_.TrimTo(start)) epochs_changed_ = true;
  transactions_.ForgetAborted(start);
}

Offset DerivedLogState::incomplete_from() const {
  return std::min(epochs_noted_, producers_noted_);
}

void DerivedLogState::AddBatch(const BatchHeader& header) {
  if (header.next_offset() > epochs_noted_) {
    if (epochs_.AddBatch(header.leader_epoch, header.base_offset)) epochs_changed_ = true;
    epochs_noted_ = header.next_offset();
  }
  if (header.next_offset() > producers_noted_) {
    producers_.AddBatch(header);
    transactions_.AddBatch(header);
    producers_noted_ = header.next_offset();
  }
}

absl::StatusOr<bool> DerivedLogState::TruncateTo(Offset end) {
  if (epochs_.TruncateTo(end)) epochs_changed_ = true;
  const bool replay = TruncateProducers(end);
  epochs_noted_ = std::min(epochs_noted_, end);
  producers_noted_ = std::min(producers_noted_, end);
  if (std::max(epochs_through_, epochs_limit_) > end) {
    RETURN_IF_ERROR(StoreEpochs(end));
  }
  if (std::max(producers_through_, producers_limit_) > end) {
    // If the producers must be rebuilt, store that the file is complete up to offset 0. A crash may
    // come before the rebuild.
    RETURN_IF_ERROR(StoreProducers(replay ? Offset(0) : end));
  }
  return replay;
}

void DerivedLogState::Forget(Offset start, const ProducerState::Producers& producers) {
  epochs_.Clear();
  producers_.Clear();
  transactions_ = {};
  for (const auto& [id, producer] : producers) producers_.Restore(id, producer);
  epochs_noted_ = producers_noted_ = start;
}

absl::Status DerivedLogState::Reset(Offset start, const ProducerState::Producers& producers,
                                    std::optional<LeaderEpoch> epoch_before) {
  Forget(start, producers);
  if (epoch_before && start > Offset(0)) epochs_.AddBatch(*epoch_before, start - 1);
  RETURN_IF_ERROR(StoreEpochs(start));
  return StoreProducers(start);
}

Offset DerivedLogState::stored_through() const {
  return epochs_changed_ ? std::min(epochs_through_, producers_through_) : producers_through_;
}

absl::Status DerivedLogState::StoreAll() {
  if (!AreEpochsStored()) {
    RETURN_IF_ERROR(StoreEpochs(epochs_noted_));
  }
  return AreProducersStored() ? absl::OkStatus() : StoreProducers(producers_noted_);
}

void DerivedLogState::CopyWasStored(const DerivedLogState& copy) {
  epochs_through_ = copy.epochs_through_;
  producers_through_ = copy.producers_through_;
  epochs_limit_ = copy.epochs_limit_;
  producers_limit_ = copy.producers_limit_;
  expired_when_stored_ = copy.expired_when_stored_;
  epochs_changed_ = copy.epochs_changed_ || epochs_.starts() != copy.epochs_.starts();
}

absl::Status DerivedLogState::BeginStore(std::vector<std::shared_ptr<File>>& files) {
  if (!AreEpochsStored()) {
    RETURN_IF_ERROR(WriteTemporary(fs_, JoinPath(directory_, kLeaderEpochsFile),
                                   EpochsJson(epochs_, epochs_noted_), files));
  }
  if (AreProducersStored()) return absl::OkStatus();
  return WriteTemporary(fs_, JoinPath(directory_, kProducersFile),
                        ProducersJson(*this, producers_noted_), files);
}

absl::Status DerivedLogState::FinishStore() {
  if (!AreEpochsStored()) {
    RETURN_IF_ERROR(UseTemporaryFile(fs_, JoinPath(directory_, kLeaderEpochsFile)));
    epochs_through_ = epochs_noted_;
    epochs_changed_ = false;
  }
  if (!AreProducersStored()) {
    RETURN_IF_ERROR(UseTemporaryFile(fs_, JoinPath(directory_, kProducersFile)));
    producers_through_ = producers_noted_;
    expired_when_stored_ = expired_;
  }
  return absl::OkStatus();
}

}  // namespace conclave::log
