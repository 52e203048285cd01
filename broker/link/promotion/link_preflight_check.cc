#include "broker/link/promotion/link_preflight_check.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/group/names.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/promotion/promotion_obstacles.h"
#include "broker/link/promotion/setting_differences.h"
#include "broker/link/source/source_commits.h"
#include "broker/link/source/source_fetch.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_settings.h"
#include "broker/link/sync/source_ends.h"
#include "broker/link/sync/topic_sync.h"
#include "common/base/clock/clock.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/data/kafka/messages/describe_log_dirs.h"
#include "common/data/kafka/messages/describe_user_scram_credentials.h"
#include "common/data/link/followed_settings.h"
#include "common/data/link/linked_topics.h"
#include "common/data/link/name_filter.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/link_reports.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::link {
namespace {

constexpr int kMaxListedItems = 5000;
constexpr Duration kTimeForSamples = Duration::Seconds(10);

std::vector<std::string> TextsOf(const std::map<std::string, std::set<std::string>>& findings) {
  constexpr size_t kNamedTopics = 5;
  std::vector<std::string> texts;
  for (const auto& [text, topics] : findings) {
    std::vector<std::string> names(
        topics.begin(),
        std::next(topics.begin(), static_cast<ptrdiff_t>(std::min(topics.size(), kNamedTopics))));
    if (topics.size() > kNamedTopics)
      names.push_back(absl::StrCat("and ", topics.size() - kNamedTopics, " more"));
    texts.push_back(topics.empty() ? text
                                   : absl::StrCat(topics.size() == 1 ? "topic " : "topics ",
                                                  absl::StrJoin(names, ", "), ": ", text));
  }
  return PromotionObstacles::Shortened(std::move(texts));
}

}  // namespace

Future<v1::CheckLinkResponse> LinkPreflightCheck::Run() {
  response_.set_source_cluster_id(metadata_->cluster_id);
  response_.set_source_brokers(static_cast<int32_t>(metadata_->brokers.size()));
  ListTopics();
  for (const auto step :
       {&LinkPreflightCheck::CheckTopicSettings, &LinkPreflightCheck::CheckRecords,
        &LinkPreflightCheck::AddGroups, &LinkPreflightCheck::AddAcls}) {
    if (const absl::Status done = co_await (this->*step)(); !done.ok())
      problems_[std::string(done.message())];
  }
  // A link also works if the source refuses these requests.
  for (const auto step : {&LinkPreflightCheck::AddSizes, &LinkPreflightCheck::CheckDefaults,
                          &LinkPreflightCheck::AddUsers, &LinkPreflightCheck::CheckGroupSettings}) {
    if (const absl::Status done = co_await (this->*step)(); !done.ok())
      unknowns_[std::string(done.message())];
  }
  if (const absl::Status allowed = co_await CheckMayReadCommits(source_); !allowed.ok())
    differences_[absl::StrCat(
        "a Flink job with an exactly-once sink cannot resume from its savepoint here, unless the "
        "link can describe transactions (Kafka 3.0 or later): ",
        allowed.message())];
  if (std::max({response_.groups_size(), response_.copied_acls_size(),
                response_.wildcard_acls_size(), response_.other_acls_size(),
                response_.missing_users_size()}) >= kMaxListedItems)
    unknowns_[absl::StrCat("the check lists at most ", kMaxListedItems,
                           " groups, users, and ACLs of each kind")];
  for (auto& [name, topic] : topics_) *response_.add_topics() = std::move(topic);
  for (const std::string& text : TextsOf(problems_)) response_.add_problems(text);
  for (const std::string& text : TextsOf(differences_)) response_.add_differences(text);
  for (const std::string& text : TextsOf(unknowns_)) response_.add_unknowns(text);
  co_return std::move(response_);
}

void LinkPreflightCheck::ListTopics() {
  for (const std::string& name : SelectedTopics(image_, link_, *metadata_)) {
    v1::CheckLinkResponse::Topic& topic = topics_[name];
    topic.set_name(name);
    topic.set_partitions(static_cast<int32_t>(metadata_->topics.at(name).partitions.size()));
    resources_.emplace(v1::RESOURCE_TYPE_TOPIC, name);
    const Topic* here = image_.FindColliding(name);
    topic.set_exists_here(here != nullptr);
    const v1::LinkedTopicRecord* linked =
        here == nullptr ? nullptr : image_.links().FindTopic(here->id);
    if (here != nullptr &&
        (linked == nullptr ||
         image_.links().Find(linked->link_id())->source_cluster_id() != metadata_->cluster_id))
      problems_
          ["the name is in use here. Delete that topic, use --exclude-topics, or use --take-over"]
              .insert(name);
  }
  if (topics_.empty())
    problems_
        ["the source lists no topic that the patterns select. The link's user needs the permission "
         "Describe on the topics"];
  if (metadata_->cluster_id == image_.cluster_id().ToString())
    problems_["the source is this cluster itself"];
}

Future<absl::Status> LinkPreflightCheck::CheckTopicSettings() {
  for (auto next = topics_.begin(); next != topics_.end();) {
    std::vector<std::string> names;
    for (; next != topics_.end() && names.size() < kTopicsAtOnce; ++next)
      names.push_back(next->first);
    CO_ASSIGN_OR_RETURN(const auto all, co_await ReadSettings(source_, "", SettingsOwner::kTopic,
                                                              std::move(names)));
    for (const auto& [name, settings] : all) {
      const auto followed = settings.ok() ? FollowSettings(settings->values) : settings.status();
      if (!followed.ok()) {
        problems_[std::string(followed.status().message())].insert(name);
        continue;
      }
      if (const absl::Status circle = CheckIsNoCircle(image_, *settings); !circle.ok())
        problems_[std::string(circle.message())].insert(name);
      topics_.at(name).set_is_compacted(IsCompacted(followed->values));
      for (const std::string& text :
           DifferencesOfTopic(image_, name, *settings, metadata_->topics.at(name).replicas))
        differences_[text].insert(name);
      const auto format = settings->values.find("message.format.version");
      if (format != settings->values.end() && format->second.starts_with("0.") &&
          !format->second.starts_with("0.11"))
        problems_
            ["message.format.version is from before Kafka 0.11, and a link cannot copy that "
             "format. Raise it, and wait until the old records have expired"]
                .insert(name);
    }
  }
  co_return absl::OkStatus();
}

Future<absl::Status> LinkPreflightCheck::CheckDefaults() {
  const auto broker = metadata_->brokers.begin();
  const std::string id = absl::StrCat(broker->first);
  CO_ASSIGN_OR_RETURN(const auto settings,
                      co_await ReadSettings(source_, broker->second, SettingsOwner::kBroker, {id}));
  CO_RETURN_IF_ERROR(settings.at(id).status());
  for (const std::string& text : DifferencesOfDefaults(image_, settings.at(id)->values, own_))
    differences_[text];
  co_return absl::OkStatus();
}

// Fetches the oldest batch of each partition, which shows the permission and the message format.
Future<absl::Status> LinkPreflightCheck::CheckRecords() {
  LinkedTopics all;
  for (const auto& [name, topic] : topics_) all[name];
  // The first partitions of all topics come first, in case the time is too short.
  std::multimap<int32_t, SourceFetchTarget> samples;
  for (const auto& [name, partitions] : co_await ReadSourceEnds(source_, all)) {
    for (const SourceEnd& end : partitions) {
      if (!end.bounds.ok()) {
        problems_[std::string(end.bounds.status().message())].insert(name);
        continue;
      }
      const int64_t offsets = std::max<int64_t>(end.bounds->end - end.bounds->start, 0);
      topics_.at(name).set_offsets(topics_.at(name).offsets() + offsets);
      if (offsets > 0 || end.leader->partition == 0)
        samples.insert({end.leader->partition, {*end.leader, end.bounds->start, 1}});
    }
  }
  const Clock& clock = source_.executor().clock();
  for (const MonotonicTime deadline = clock.Now() + kTimeForSamples;
       !samples.empty() && clock.Now() < deadline;) {
    const SourceFetchTarget wanted = samples.extract(samples.begin()).mapped();
    const auto fetched = co_await FetchOnce(source_, wanted);
    const absl::Status readable =
        fetched.ok() ? CommittedBatches(*fetched, wanted.offset).status() : fetched.status();
    if (!readable.ok()) problems_[std::string(readable.message())].insert(wanted.leader.topic);
  }
  if (!samples.empty())
    unknowns_[absl::StrCat("the check had no time to read from ", samples.size(),
                           " partitions. Check fewer topics at once with --topics")];
  co_return absl::OkStatus();
}

Future<absl::Status> LinkPreflightCheck::AddSizes() {
  std::map<std::pair<std::string, int32_t>, int64_t> largest;
  for (const auto& broker : metadata_->brokers) {
    CO_ASSIGN_OR_RETURN(
        const auto response,
        co_await source_.Call(broker.second, kafka::DescribeLogDirsRequest{std::nullopt}, 1, 4));
    CO_RETURN_IF_ERROR(SourceError(response.error_code,
                                   "read the sizes of the topics and list all groups",
                                   "Describe on the cluster"));
    for (const auto& directory : response.results) {
      for (const auto& topic : directory.topics) {
        for (const auto& partition : topic.partitions) {
          if (!topics_.contains(topic.name) || partition.partition_index < 0 ||
              partition.partition_index >= topics_.at(topic.name).partitions())
            continue;
          int64_t& bytes = largest[{topic.name, partition.partition_index}];
          bytes = std::max(bytes, partition.partition_size);
        }
      }
    }
  }
  for (const auto& [key, bytes] : largest)
    topics_.at(key.first).set_bytes(topics_.at(key.first).bytes() + static_cast<uint64_t>(bytes));
  co_return absl::OkStatus();
}

Future<absl::Status> LinkPreflightCheck::AddGroups() {
  const NameFilter filter(link_.settings());
  const GroupQuery query{[&](const std::string& group) { return filter.SelectsGroup(group); },
                         [this](const std::string& topic) { return topics_.contains(topic); }};
  CO_ASSIGN_OR_RETURN(const auto groups, co_await ReadGroups(source_, query));
  for (const auto& [name, group] : groups) {
    if (!group.error.ok())
      problems_[absl::StrCat("group ", SourceText(name), ": ", group.error.message())];
    if (group.offsets.empty()) continue;
    if (const absl::Status valid = group::CheckGroupId(name); !valid.ok())
      problems_[absl::StrCat("group ", SourceText(name), ": ", valid.message(),
                             ", or leave it out with --groups")];
    if (group.can_have_settings && groups_with_settings_.size() < kMaxListedItems)
      groups_with_settings_.push_back(name);
    resources_.emplace(v1::RESOURCE_TYPE_GROUP, name);
    if (response_.groups_size() >= kMaxListedItems) continue;
    v1::LinkedGroup& listed = *response_.add_groups();
    listed.set_name(SourceText(name));
    listed.set_has_members_at_source(group.has_members);
  }
  co_return absl::OkStatus();
}

Future<absl::Status> LinkPreflightCheck::AddAcls() {
  if (link_.settings().acls() == v1::LINK_ACLS_NONE) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto acls, co_await ReadAcls(source_));
  if (!acls) {
    differences_
        ["the source checks no permissions. A secured Conclave denies everything that no ACL "
         "allows"];
    co_return absl::OkStatus();
  }
  CO_ASSIGN_OR_RETURN(
      const AclPlan plan,
      AclPlan::Make(*acls, resources_, link_.settings().acls() == v1::LINK_ACLS_WILDCARDS));
  const auto add = [](auto* list, const v1::Acl& acl) {
    if (list->size() < kMaxListedItems) *list->Add() = acl;
  };
  FindTopicsWithoutAcls(*acls);
  for (const std::string& text : plan.omissions) differences_[text];
  for (const auto& [resource, wanted] : plan.wanted) {
    for (const v1::Acl& acl : wanted.ToList()) add(response_.mutable_copied_acls(), acl);
  }
  for (const v1::Acl& acl : *acls) {
    if (!CheckSourceAcl(acl).ok()) {
      differences_[absl::StrCat("a link cannot copy the ACL '", SourceText(ToText(acl)), "'")];
    } else if (!image_.security().acls->Contains(acl) && acl.principal() != source_.principal()) {
      if (plan.wildcards.Contains(acl)) add(response_.mutable_wildcard_acls(), acl);
      if (acl.prefixed() || !plan.wanted.contains({acl.resource_type(), acl.name()}))
        add(response_.mutable_other_acls(), acl);
    }
  }
  co_return absl::OkStatus();
}

Future<absl::Status> LinkPreflightCheck::AddUsers() {
  // An empty list means all users. Kafka does not answer if it refuses a request with a null list.
  CO_ASSIGN_OR_RETURN(
      const auto response,
      co_await source_.Call("", kafka::DescribeUserScramCredentialsRequest(), 0, 0));
  CO_RETURN_IF_ERROR(SourceError(response.error_code, "list the users", "Describe on the cluster"));
  for (const auto& result : response.results) {
    const bool is_missing = !image_.security().users->users().contains(result.user) &&
                            std::string(kUserPrefix) + result.user != source_.principal();
    if (is_missing && response_.missing_users_size() < kMaxListedItems)
      response_.add_missing_users(SourceText(result.user));
  }
  co_return absl::OkStatus();
}

// Kafka does not report allow.everyone.if.no.acl.found, so this looks for its effect.
void LinkPreflightCheck::FindTopicsWithoutAcls(const std::vector<v1::Acl>& acls) {
  std::set<std::pair<std::string_view, bool>> opened;
  std::vector<v1::Acl> own = image_.security().acls->ToList();
  // The administrators of this cluster have such an ACL, which does not help the applications.
  std::erase_if(own, [](const v1::Acl& acl) { return acl.name() == "*"; });
  for (const auto* list : {&acls, &std::as_const(own)}) {
    for (const v1::Acl& acl : *list) {
      if (acl.resource_type() == v1::RESOURCE_TYPE_TOPIC && !acl.deny() &&
          acl.principal() != source_.principal())
        opened.emplace(acl.name(), acl.prefixed());
    }
  }
  for (const auto& [name, topic] : topics_) {
    bool is_open = opened.contains({name, false}) || opened.contains({"*", false});
    for (size_t size = 1; size <= name.size(); ++size)
      is_open |= opened.contains({std::string_view(name).substr(0, size), true});
    if (!is_open)
      differences_
          ["no ACL allows access. Applications may rely on allow.everyone.if.no.acl.found or "
           "super.users, but a secured Conclave denies them"]
              .insert(name);
  }
}

Future<absl::Status> LinkPreflightCheck::CheckGroupSettings() {
  if (groups_with_settings_.empty()) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const auto all, co_await ReadSettings(source_, "", SettingsOwner::kGroup,
                                                            groups_with_settings_));
  for (const auto& [name, read] : all) {
    CO_RETURN_IF_ERROR(read.status());
    for (const std::string& key : read->own) {
      if (!GroupSettings().Check(key, read->values.at(key)).ok())
        differences_[absl::StrCat("group ", SourceText(name), ": Conclave does not accept ", key,
                                  "=", read->values.at(key))];
    }
  }
  co_return absl::OkStatus();
}

}  // namespace conclave::link
