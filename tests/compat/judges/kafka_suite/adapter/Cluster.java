package conclave.suite;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;

/** Runs the nodes of Conclave. The tests choose their ids, which "cluster start" does not allow. */
final class Cluster {
  /** Kafka has these settings in the files of brokers, and Conclave has them for the cluster. */
  private static final Set<String> TOPIC_DEFAULTS = Set.of(
      "default.replication.factor", "min.insync.replicas", "message.max.bytes", "compression.type",
      "unclean.leader.election.enable", "log.segment.bytes", "log.retention.ms",
      "log.message.timestamp.type", "log.message.timestamp.after.max.ms");

  final String id = newId();
  final Path directory = Files.createTempDirectory("cluster");
  final Map<Integer, String> controllerAddresses = new TreeMap<>();
  final Map<Integer, Broker> brokers = new ConcurrentSkipListMap<>();
  /** After close(), this describes the nodes that have ended with an error. */
  final List<String> crashes = new ArrayList<>();
  private final Map<Process, String> processes = new ConcurrentHashMap<>();
  private final Path logs;

  Cluster(Path logs) throws IOException {
    this.logs = logs;
  }

  void startControllers(int first, int count) throws Exception {
    var voters = new StringJoiner(",");
    for (int node = first; node < first + count; node++) {
      controllerAddresses.put(node, Machine.address(Machine.newPort()));
      voters.add(node + "@" + controllerAddresses.get(node) + "#" + newId());
    }
    for (int node : controllerAddresses.keySet()) {
      Path data = directory.resolve("controller-" + node);
      Machine.conclave(List.of("storage", "format", "--role", "controller", "--node-id", node,
          "--cluster-id", id, "--data-dir", data, "--initial-voters", voters));
      // Kafka has no balancer, so this one must not begin to work.
      startNode("controller", node, Map.of("node.id", node, "data.dir", data,
          "listener", controllerAddresses.get(node), "balance.settle.ms", 86_400_000,
          "http.listener", Machine.address(Machine.newPort())));
    }
  }

  Broker addBroker(int node, List<String> directories, Map<String, String> settings)
      throws Exception {
    for (String data : directories) {
      String[] files = new File(data).list();
      if (files != null && files.length > 0) continue;
      Machine.conclave(List.of("storage", "format", "--role", "broker", "--node-id", node,
          "--cluster-id", id, "--data-dir", data));
    }
    var broker = new Broker(this, node, directories, settings);
    brokers.put(node, broker);
    broker.start();
    return broker;
  }

  Process startNode(String role, int node, Map<String, ?> settings) throws IOException {
    Process process = Machine.startServer(role, settings, logs.resolve(role + "-" + node + ".log"));
    processes.put(process, role + " " + node);
    return process;
  }

  List<Broker> running() {
    return brokers.values().stream().filter(Broker::isRunning).toList();
  }

  /** Gives topics Kafka's defaults, unless the test's settings for brokers have others. */
  void setTopicDefaults(Map<String, String> settings) throws Exception {
    var wanted = new TreeMap<>(Map.of("default.replication.factor", "1", "min.insync.replicas", "1"));
    wanted.putAll(settings);
    wanted.keySet().retainAll(TOPIC_DEFAULTS);
    configure(wanted.entrySet().toArray());
  }

  /** Lets groups continue with one of two brokers, as they do with Kafka's defaults. */
  void prepareForStop() throws Exception {
    if (brokers.size() != 2 || running().size() != 2) return;
    createInternalTopic(Topic.GROUP_METADATA_TOPIC_NAME);
    conclave(List.of("topic", "alter", Topic.GROUP_METADATA_TOPIC_NAME, "--set",
        "min.insync.replicas=1"));
  }

  /** Runs "conclave config set". */
  void configure(Object... arguments) throws Exception {
    conclave(Stream.concat(Stream.of("config", "set"), Stream.of(arguments)).toList());
  }

  /** Waits until each running broker lists exactly the running brokers. */
  void awaitBrokers() throws Exception {
    List<Integer> ids = running().stream().map(it -> it.id).toList();
    for (Broker broker : running()) {
      Machine.waitUntil("broker " + broker.id + " lists " + ids, () -> broker.lists(ids));
    }
  }

  /** Waits until all brokers have applied the metadata that is committed now. */
  void awaitMetadata() throws Exception {
    long committed = describeQuorum().highWatermark();
    Machine.waitUntil("all brokers have the newest metadata",
        () -> describeQuorum().observers().stream().allMatch(it -> it.logEndOffset() >= committed));
  }

  void awaitDeletion(String topic) throws Exception {
    for (Broker broker : running()) {
      Machine.waitUntil(topic + " is deleted", () -> broker.metadata().topics().find(topic) == null);
    }
  }

  /** Looks for a coordinator, because only that makes Conclave create an internal topic. */
  void createInternalTopic(String topic) throws Exception {
    boolean isForGroups = !topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
    var find = new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
        .setKeyType((isForGroups ? CoordinatorType.GROUP : CoordinatorType.TRANSACTION).id())
        .setCoordinatorKeys(List.of("any"))).build();
    var list = isForGroups ? new ListGroupsRequest.Builder(new ListGroupsRequestData()).build()
        : new ListTransactionsRequest.Builder(new ListTransactionsRequestData()).build();
    for (AbstractRequest request : List.of(find, list)) {
      for (Broker broker : running()) {
        Machine.waitUntil("the coordinators of " + topic + " are ready",
            () -> broker.ask(request).errorCounts().keySet().equals(Set.of(Errors.NONE)));
      }
    }
  }

  void close() {
    processes.forEach((process, name) -> {
      if (!process.isAlive() && process.exitValue() != 0) {
        crashes.add(name + " exited with " + process.exitValue());
      }
    });
    processes.keySet().forEach(Process::destroyForcibly);
    processes.keySet().forEach(process -> process.onExit().join());
    processes.clear();
    try {
      Utils.delete(directory.toFile());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void conclave(List<?> arguments) throws Exception {
    var address = Stream.of("--bootstrap", running().get(0).grpcAddress);
    Machine.conclave(Stream.concat(address, arguments.stream()).toList());
  }

  private DescribeQuorumResponseData.PartitionData describeQuorum() throws IOException {
    DescribeQuorumResponse response = running().get(0).ask(new DescribeQuorumRequest.Builder(
        DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION)).build());
    return response.data().topics().get(0).partitions().get(0);
  }

  private static String newId() {
    return Uuid.randomUuid().toString();
  }
}
