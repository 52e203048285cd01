package conclave.suite;

import java.io.IOException;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.server.IntegrationTestUtils;

/** Runs one broker of Conclave, and reads its state. */
final class Broker {
  /** The broker gets these of the test's settings, and its rack. */
  private static final Set<String> SETTINGS = Set.of(
      "auto.create.topics.enable", "num.partitions", "replica.lag.time.max.ms",
      "group.initial.rebalance.delay.ms", "log.retention.check.interval.ms",
      "log.cleaner.backoff.ms", "offsets.retention.minutes", "transaction.max.timeout.ms",
      "transactional.id.expiration.ms", "producer.id.expiration.ms", "kafka.transaction.version",
      "group.consumer.heartbeat.interval.ms");

  final Cluster cluster;
  final int id;
  final int port = Machine.newPort();
  final String grpcAddress = Machine.address(Machine.newPort());
  private final String httpAddress = Machine.address(Machine.newPort());
  private final List<String> directories;
  private final Map<String, Object> settings;
  private volatile Process process;

  Broker(Cluster cluster, int id, List<String> directories, Map<String, String> wanted)
      throws IOException {
    this.cluster = cluster;
    this.id = id;
    this.directories = directories;
    settings = new TreeMap<>(Map.of("broker.id", id, "data.dirs", String.join(",", directories),
        "controllers", String.join(",", cluster.controllerAddresses.values()),
        "listener", grpcAddress, "http.listener", httpAddress,
        "kafka.listener", Machine.address(port), "kafka.advertised.listener", "localhost:" + port,
        "auto.create.topics.enable", true, "group.initial.rebalance.delay.ms", 500));
    settings.put("group.consumer.heartbeat.interval.ms", 1000);
    SETTINGS.stream().filter(wanted::containsKey).forEach(key -> settings.put(key, wanted.get(key)));
    if (wanted.containsKey("broker.rack")) settings.put("rack", wanted.get("broker.rack"));
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  void start() throws IOException {
    if (!isRunning()) process = cluster.startNode("broker", id, settings);
  }

  void stop() throws InterruptedException {
    process.destroy();
    process.waitFor();
  }

  <T extends AbstractResponse> T ask(AbstractRequest request) throws IOException {
    try (var socket = new Socket(Machine.HOST, port)) {
      socket.setSoTimeout(60_000);
      socket.setTcpNoDelay(true);
      return IntegrationTestUtils.sendAndReceive(request, socket);
    }
  }

  MetadataResponseData metadata() throws IOException {
    return this.<MetadataResponse>ask(MetadataRequest.Builder.allTopics().build((short) 12)).data();
  }

  /** Returns true if the broker answers, and its metadata has exactly these sorted broker ids. */
  boolean lists(List<Integer> ids) {
    try {
      return metadata().brokers().stream().map(it -> it.nodeId()).sorted().toList().equals(ids);
    } catch (IOException notReady) {
      return false;
    }
  }

  /** Returns the folders of a partition on the disks. There are two during a move between them. */
  List<Path> foldersOf(TopicPartition partition) {
    return directories.stream().map(it -> Path.of(it, partition.toString())).filter(Files::exists)
        .toList();
  }

  /** Returns a metric of a replica, or -1 if the broker has not opened the replica. */
  long metricOf(TopicPartition partition, String name) throws IOException {
    var url = new URL("http://" + httpAddress + "/metrics/partitions?topic=" + partition.topic());
    try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
      var line = Pattern.compile(name + "\\{.*partition=\"" + partition.partition() + "\".*} (\\d+)")
          .matcher(new String(page.readAllBytes()));
      return line.find() ? Long.parseLong(line.group(1)) : -1;
    }
  }
}
