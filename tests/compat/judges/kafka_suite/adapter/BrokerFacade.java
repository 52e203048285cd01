package conclave.suite;

import java.io.*;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.network.SocketServer;
import kafka.server.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.storage.internals.log.*;
import scala.Option;

/** Presents a broker as Kafka's BrokerServer. The configuration is the one that the test wants. */
record BrokerFacade(Broker broker, KafkaConfig config) {
  KafkaBroker build() {
    return new Facade<>(BrokerServer.class)
        .value("config", config)
        .value("clusterId", broker.cluster.id)
        .value("boundPort", broker.port)
        .answer("socketServer", it -> new Facade<>(SocketServer.class)
            .value("boundPort", broker.port).value("config", config).build())
        .answer("metadataCache", it -> new MetadataFacade(broker).build())
        .answer("dataPlaneRequestProcessor", it -> apis())
        .answer("replicaManager", it -> replicaManager())
        .answer("logManager", it -> logManager())
        .answer("isShutdown", it -> !broker.isRunning())
        .answer("brokerState", it -> broker.isRunning() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING)
        .action("startup", it -> start())
        .action("shutdown", it -> stop())
        .action("awaitShutdown", it -> stop())
        .build();
  }

  private void start() throws Exception {
    broker.start();
    broker.cluster.awaitBrokers();
  }

  private void stop() throws Exception {
    if (broker.isRunning()) broker.cluster.prepareForStop();
    broker.stop();
    broker.cluster.awaitBrokers();
  }

  private KafkaApis apis() {
    return new Facade<>(KafkaApis.class)
        .value("brokerId", broker.id)
        .value("isConsumerGroupProtocolEnabled", true)
        .answer("metadataCache", it -> new MetadataFacade(broker).build())
        .build();
  }

  private ReplicaManager replicaManager() {
    return new Facade<>(ReplicaManager.class)
        .answer("metadataCache", it -> new MetadataFacade(broker).build())
        .answer("logManager", it -> logManager())
        .answer("localLog", it -> Option.apply(logOrNull((TopicPartition) it[0])))
        .answer("onlinePartition", it -> Option.apply(partitionOrNull((TopicPartition) it[0])))
        .build();
  }

  private LogManager logManager() {
    return new Facade<>(LogManager.class)
        .answer("getLog", it -> Optional.ofNullable(logOrNull((TopicPartition) it[0])))
        .build();
  }

  private Partition partitionOrNull(TopicPartition named) throws IOException {
    var state = broker.isRunning() ? new MetadataFacade(broker).partition(named).orElse(null) : null;
    if (state == null || !state.isrNodes().contains(broker.id)) return null;
    return new Facade<>(Partition.class)
        .value("getLeaderEpoch", state.leaderEpoch())
        .value("leaderReplicaIdOpt", Option.apply(state.leaderId()))
        .answer("leaderLogIfLocal",
            it -> Option.apply(state.leaderId() == broker.id ? logOrNull(named) : null))
        .build();
  }

  private UnifiedLog logOrNull(TopicPartition named) {
    if (broker.foldersOf(named).isEmpty()) return null;
    return new Facade<>(UnifiedLog.class)
        .answer("dir", it -> onlyFolderOf(named))
        .answer("logStartOffset", it -> broker.metricOf(named, "conclave_partition_log_start_offset"))
        .answer("logEndOffset", it -> broker.metricOf(named, "conclave_partition_log_end_offset"))
        .build();
  }

  private File onlyFolderOf(TopicPartition named) throws Exception {
    Machine.waitUntil(named + " has one folder", () -> broker.foldersOf(named).size() == 1);
    return broker.foldersOf(named).get(0).toAbsolutePath().toFile();
  }
}
