#include "common/config/broker_config.h"

#include "common/config/definitions.h"
#include "common/config/topic_config.h"
#include "common/error/status_macros.h"

namespace conclave {

const SettingsSchema& BrokerSettings() {
  static const auto* const kSchema = [] {
    auto* schema = new SettingsSchema(
        "broker",
        {
            RequiredId(
                "broker.id",
                "The id of this broker. It must be the id for which data.dir was formatted."),
            EndpointSetting("listener", "localhost:7400",
                            "Address on which the broker listens. With port 0, the system chooses "
                            "a port, and the broker prints it."),
            OptionalEndpoint("advertised.listener", "the address of the listener",
                             "Address that clients and other brokers connect to."),
            EndpointSetting(
                "http.listener", "localhost:7480",
                "Address on which the broker serves /metrics, /livez and /readyz to "
                "monitoring systems. Without this setting, the broker also starts if the port "
                "is in use, and then serves none of them."),
            RequiredPath("data.dir", "Directory for the logs of the partitions."),
            RequiredEndpointList("controllers",
                                 "Controllers at which the broker registers. Name all of them: the "
                                 "broker needs another one when one is down."),
            OptionalText("rack", "none",
                         "The rack of the broker. The replicas of a partition are placed on "
                         "different racks if possible."),
            MillisecondsSetting("broker.heartbeat.interval.ms", 500, 10, 600000,
                                "How often the broker sends a heartbeat to the active controller."),
            MillisecondsSetting("replica.lag.time.max.ms", 10000, 100, 3600000,
                                "A leader removes a follower that has not caught up for this long "
                                "from the in-sync replicas."),
            MillisecondsSetting("file.delete.delay.ms", 60000, 0, 7LL * 24 * 3600 * 1000,
                                "How long the broker keeps the logs of a deleted topic before it "
                                "deletes the files."),
            MillisecondsSetting("log.retention.check.interval.ms", 60000, 100, 24LL * 3600 * 1000,
                                "How often the broker checks for segments to delete according to "
                                "the retention settings."),
            BytesSetting(
                "log.dir.free.bytes.min", 64 * 1024 * 1024, 0, INT64_MAX,
                "Minimum free space on the disk of data.dir, in bytes. Below it, the broker "
                "refuses new records; reading and deleting still work. 0: no minimum."),
            BytesSetting("log.tail.bytes", 32 * 1024 * 1024, 0, int64_t{1} << 40,
                         "Memory in bytes for the newest records of all partitions that this "
                         "broker leads. Followers and consumers that keep up read from it. 0: "
                         "they read everything from the files."),
            IntegerSetting("log.read.threads", 4, 2, 64,
                           "Number of threads that read records from files. One of them serves "
                           "only followers and group coordinators. Increase it for disks "
                           "that need many parallel reads."),
            IntegerSetting("log.sync.threads", 4, 1, 64,
                           "Number of threads that open logs at startup and sync them to disk. "
                           "With several threads, a slow sync does not delay the others."),
            MillisecondsSetting("log.cleaner.backoff.ms", 15000, 10, 24LL * 3600 * 1000,
                                "How often the broker looks for logs to compact."),
            BytesSetting("log.cleaner.dedupe.buffer.size", 128 * 1024 * 1024, 1024, INT32_MAX,
                         "Memory in bytes for the keys of the log that is being compacted. A key "
                         "needs its own size and about 20 bytes. A log with more new keys is "
                         "compacted in several passes."),
            BytesSetting("log.cleaner.io.max.bytes.per.second", 200 * 1024 * 1024, 0, INT64_MAX,
                         "Limit for the reads and writes of compaction together. 0: no limit."),
            MinutesSetting(
                "offsets.retention.minutes", 7 * 24 * 60, 1, 36525LL * 24 * 60,
                "How long a consumer group keeps its committed offsets after its last member has "
                "left, and the offsets of a topic that no member reads any more."),
        });
    schema->SetRelatedSchema(TopicSettings(),
                             "set it with 'conclave topic create NAME --config key=value', or "
                             "change it with 'conclave topic alter NAME --set key=value'");
    return schema;
  }();
  return *kSchema;
}

absl::StatusOr<BrokerConfig> MakeBrokerConfig(const Settings& settings) {
  BrokerConfig config;
  config.broker_id = BrokerId(static_cast<int32_t>(settings.Integer("broker.id")));
  config.listener = *settings.EndpointOf("listener");
  config.advertised_listener = settings.EndpointOf("advertised.listener");
  config.http_listener = *settings.EndpointOf("http.listener");
  config.requires_http = settings.IsGiven("http.listener");
  config.data_dir = *settings.Text("data.dir");
  config.controllers = settings.EndpointList("controllers");
  config.rack = settings.Text("rack").value_or("");
  config.heartbeat_interval = settings.Milliseconds("broker.heartbeat.interval.ms");
  config.replica_lag_time_max = settings.Milliseconds("replica.lag.time.max.ms");
  config.file_delete_delay = settings.Milliseconds("file.delete.delay.ms");
  config.retention_check_interval = settings.Milliseconds("log.retention.check.interval.ms");
  config.tail_bytes = static_cast<size_t>(settings.Integer("log.tail.bytes"));
  config.free_bytes_min = static_cast<uint64_t>(settings.Integer("log.dir.free.bytes.min"));
  config.sync_threads = static_cast<int>(settings.Integer("log.sync.threads"));
  config.read_threads = static_cast<int>(settings.Integer("log.read.threads"));
  config.compaction_check_interval = settings.Milliseconds("log.cleaner.backoff.ms");
  config.compaction_key_bytes =
      static_cast<size_t>(settings.Integer("log.cleaner.dedupe.buffer.size"));
  config.compaction_bytes_per_second =
      static_cast<uint64_t>(settings.Integer("log.cleaner.io.max.bytes.per.second"));
  config.offsets_retention = Duration::Seconds(60 * settings.Integer("offsets.retention.minutes"));
  RETURN_IF_ERROR(CheckAdvertised(config.listener, config.advertised_listener));
  return config;
}

}  // namespace conclave
