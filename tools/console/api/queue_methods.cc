#include "tools/console/api/queue_methods.h"

#include <cstddef>
#include <functional>
#include <utility>

#include "absl/status/statusor.h"
#include "client/config/credentials.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"
#include "common/data/config/group_config.h"
#include "tools/cli/session/admin_session.h"
#include "tools/console/api/cluster_connection.h"
#include "tools/redrive/dead_letter_log.h"
#include "tools/redrive/letter_list.h"
#include "tools/redrive/redrive.h"

namespace conclave::tools::console {
namespace {

constexpr size_t kMaxListedLetters = 100;

absl::StatusOr<ClusterAccess> AccessOf(ClusterConnection& cluster) {
  const client::ClientConfig config = cluster.Config();
  ASSIGN_OR_RETURN(auto security, client::LoadCredentials(config));
  return ClusterAccess{config.bootstrap, std::move(security)};
}

std::function<bool()> StopsAfter(Duration time) {
  return [end = SystemClock().Now() + time] { return SystemClock().Now() >= end; };
}

}  // namespace

absl::StatusOr<v1::console::DeadLetterList> ListDeadLetters(
    ClusterConnection& cluster, const v1::console::GroupRequest& request) {
  ASSIGN_OR_RETURN(const auto access, AccessOf(cluster));
  AdminSession admin(access, kReadTimeout);
  ASSIGN_OR_RETURN(const auto settings, admin.SettingsOfGroup(request.group()));
  const ShareGroupConfig config = ResolveShareGroupConfig(settings);
  v1::console::DeadLetterList response;
  response.set_topic(config.dead_letter_topic);
  response.set_delivery_limit(config.delivery_limit);
  response.set_retry_delay_ms(config.retry_delay.milliseconds());
  if (response.topic().empty()) return response;
  const Redrive::Options options{
      request.group(), response.topic(), {}, ProgressGroupOf(request.group())};
  ASSIGN_OR_RETURN(const auto list, LetterList::Read(options, kMaxListedLetters, admin,
                                                     kReadTimeout, StopsAfter(kReadTimeout)));
  response.set_left(list.has_more ? list.left : std::ssize(list.entries));
  for (const LetterList::Entry& entry : list.entries) {
    auto& letter = *response.add_letters();
    letter.set_id(entry.id);
    letter.set_unix_ms(entry.unix_ms);
    letter.set_origin(entry.origin);
    letter.set_attempts(entry.attempts);
    letter.set_error(entry.error);
    letter.set_value(entry.value);
  }
  return response;
}

absl::StatusOr<v1::console::RedriveResponse> RedriveDeadLetters(
    ClusterConnection& cluster, const v1::console::RedriveRequest& request) {
  ASSIGN_OR_RETURN(const auto access, AccessOf(cluster));
  AdminSession admin(access, kChangeTimeout);
  ASSIGN_OR_RETURN(auto settings, admin.SettingsOfGroup(request.group()));
  Redrive::Options options{request.group(),
                           settings[kDeadLetterTopic],
                           {request.to()},
                           ProgressGroupOf(request.group())};
  if (options.topic.empty())
    return MakeError(v1::INVALID_CONFIG, "the queue has no topic for dead letters");
  options.ids.assign(request.ids().begin(), request.ids().end());
  const auto is_late = StopsAfter(kChangeTimeout);
  Redrive redrive(options, admin, kChangeTimeout, is_late);
  RETURN_IF_ERROR(redrive.Run());
  v1::console::RedriveResponse response;
  for (const auto& [topic, count] : redrive.counts().sent) response.set_sent(count);
  response.set_has_more(is_late());
  return response;
}

}  // namespace conclave::tools::console
