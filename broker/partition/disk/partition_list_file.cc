#include "broker/partition/disk/partition_list_file.h"

#include <glog/logging.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "broker/log/checkpoints/sealed_json.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

constexpr char kFile[] = "partitions";
constexpr int kVersion = 1;

}  // namespace

PartitionListFile::PartitionListFile(FileSystem& fs, const std::string& data_directory)
    : fs_(fs), path_(JoinPath(data_directory, kFile)) {
  const auto json = log::ReadSealedJson(fs_, path_, kVersion);
  if (absl::IsNotFound(json.status())) return;
  if (!json.ok()) {
    LOG(WARNING) << "the broker writes this file again: " << Describe(json.status());
    return;
  }
  try {
    for (const auto& [name, topic] : json->at("topics").items()) {
      const auto id = TopicId::Parse(topic.at("id").get<std::string>());
      if (!id) continue;
      Topic& known = topics_[name];
      known.id = *id;
      for (const auto& partition : topic.at("partitions")) {
        known.partitions.insert(PartitionIndex(partition.get<int32_t>()));
      }
    }
  } catch (const nlohmann::json::exception& e) {
    LOG(WARNING) << "the broker writes " << path_ << " again: " << e.what();
    topics_.clear();
  }
}

std::optional<TopicId> PartitionListFile::FindTopic(const std::string& topic) const {
  const MutexLock lock(mutex_);
  const auto found = topics_.find(topic);
  return found == topics_.end() ? std::nullopt : std::optional(found->second.id);
}

std::vector<log::PartitionIdentity> PartitionListFile::partitions() const {
  const MutexLock lock(mutex_);
  std::vector<log::PartitionIdentity> partitions;
  for (const auto& [name, topic] : topics_) {
    for (const PartitionIndex index : topic.partitions)
      partitions.push_back({name, topic.id, index});
  }
  return partitions;
}

PartitionListFile::Topic& PartitionListFile::TopicOf(const log::PartitionIdentity& partition,
                                                     Topics& topics) {
  Topic& topic = topics[partition.topic];
  if (topic.id != partition.topic_id) topic = {partition.topic_id, {}};
  return topic;
}

absl::Status PartitionListFile::AddTopics(std::span<log::PartitionIdentity> partitions,
                                          const LogNaming& naming) {
  const MutexLock lock(mutex_);
  Topics topics = topics_;
  std::erase_if(topics, [&](const auto& topic) { return naming.is_gone(topic.second.id); });
  std::map<TopicId, std::string> names;
  for (const auto& [name, topic] : topics) names[topic.id] = name;
  for (log::PartitionIdentity& partition : partitions) {
    const auto [known, is_new] = names.try_emplace(partition.topic_id, partition.topic);
    if (is_new && naming.keeps_deleted_topics && topics.contains(partition.topic))
      known->second = log::UniqueTopicName(partition.topic, partition.topic_id);
    partition.topic = known->second;
    TopicOf(partition, topics);
  }
  return Store(std::move(topics));
}

absl::Status PartitionListFile::Add(std::span<const log::PartitionIdentity> partitions) {
  const MutexLock lock(mutex_);
  Topics topics = topics_;
  for (const log::PartitionIdentity& partition : partitions) {
    TopicOf(partition, topics).partitions.insert(partition.partition);
  }
  return Store(std::move(topics));
}

absl::Status PartitionListFile::Keep(std::span<const log::PartitionIdentity> partitions) {
  const MutexLock lock(mutex_);
  Topics topics;
  for (const log::PartitionIdentity& partition : partitions) {
    TopicOf(partition, topics).partitions.insert(partition.partition);
  }
  return Store(std::move(topics));
}

absl::Status PartitionListFile::Store(Topics topics) {
  if (topics == topics_) return absl::OkStatus();
  nlohmann::json stored = nlohmann::json::object();
  for (const auto& [name, topic] : topics) {
    nlohmann::json partitions = nlohmann::json::array();
    for (const PartitionIndex index : topic.partitions) partitions.push_back(index.value());
    stored[name] = {{"id", topic.id.ToString()}, {"partitions", std::move(partitions)}};
  }
  const absl::Status written =
      log::WriteSealedJson(fs_, path_, kVersion, {{"topics", std::move(stored)}});
  if (written.ok()) topics_ = std::move(topics);
  return written;
}

}  // namespace conclave::broker
