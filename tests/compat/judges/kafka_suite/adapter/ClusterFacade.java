package conclave.suite;

import java.util.*;
import java.util.stream.*;
import kafka.server.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.*;
import org.apache.kafka.server.common.Feature;
import org.junit.jupiter.api.extension.*;

/** Provides the cluster for a test with the annotation ClusterTest. It starts on first use. */
final class ClusterFacade implements ParameterResolver {
  private static final int FIRST_CONTROLLER = 3000;
  /** Kafka's brokers have these settings for all groups. Each has Conclave's minimum as its value. */
  private static final Map<String, Integer> GROUP_SETTINGS = Map.of(
      "share.record.lock.duration.ms", 0, "share.delivery.count.limit", 0,
      "share.session.timeout.ms", 6000, "consumer.session.timeout.ms", 6000);
  /** The tests that depend on those settings use these groups. */
  private static final List<String> GROUPS = List.of("group", "grp");

  private final ClusterConfig config;
  private final ClusterInstance instance;
  private final Map<Integer, KafkaBroker> brokers = new TreeMap<>();
  private Cluster cluster;

  ClusterFacade(ClusterConfig config) {
    this.config = config;
    instance = new Facade<>(ClusterInstance.class)
        .value("config", config)
        .value("type", Type.KRAFT)
        .value("clientListener", config.brokerListenerName())
        .value("controllerListenerName", config.controllerListenerName())
        .value("firstFatalException", Optional.empty())
        .value("firstNonFatalException", Optional.empty())
        .answer("setClientSslConfig", it -> it[0])
        .answer("clusterId", it -> cluster().id)
        .answer("brokers", it -> brokers())
        .answer("controllerIds", it -> cluster().controllerAddresses.keySet())
        .answer("controllers", it -> cluster().controllerAddresses.keySet().stream()
            .collect(Collectors.toMap(id -> id, id -> new QuorumFacade(cluster).controllerServer())))
        .answer("bootstrapServers", it -> cluster().brokers.values().stream()
            .map(broker -> "localhost:" + broker.port).collect(Collectors.joining(",")))
        .answer("createTopic", it -> createTopic((String) it[0]))
        .action("start", it -> cluster())
        .action("stop", it -> cluster().close())
        .action("startBroker", it -> brokers().get(it[0]).startup())
        .action("shutdownBroker", it -> brokers().get(it[0]).shutdown())
        .action("waitForReadyBrokers", it -> cluster().awaitBrokers())
        .action("ensureConsistentMetadata", it -> cluster().awaitMetadata())
        .action("waitTopicDeletion", it -> cluster().awaitDeletion((String) it[0]))
        .action("waitAcls", it -> awaitAcls((AclBindingFilter) it[0], (Collection<?>) it[1]))
        .build();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == ClusterInstance.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return instance;
  }

  private synchronized Cluster cluster() throws Exception {
    if (cluster != null) return cluster;
    if (config.brokerSecurityProtocol() != SecurityProtocol.PLAINTEXT) {
      throw TestCase.current.lacks(config.brokerSecurityProtocol().name);
    }
    cluster = TestCase.current.startCluster(FIRST_CONTROLLER, config.numControllers());
    for (int id = 0; id < config.numBrokers(); id++) brokers.put(id, startBroker(id));
    cluster.awaitBrokers();
    cluster.setTopicDefaults(config.serverProperties());
    configureGroups();
    return cluster;
  }

  private Map<Integer, KafkaBroker> brokers() throws Exception {
    cluster();
    return brokers;
  }

  private KafkaBroker startBroker(int id) throws Exception {
    var settings = new HashMap<>(config.serverProperties());
    settings.putAll(config.perServerOverrideProperties().getOrDefault(id, Map.of()));
    if (config.features().getOrDefault(Feature.TRANSACTION_VERSION, (short) 2) < 2) {
      settings.put("kafka.transaction.version", "1");
    }
    List<String> directories = IntStream.range(0, config.numDisksPerBroker())
        .mapToObj(disk -> cluster.directory + "/broker-" + id + "-" + disk).toList();
    Broker broker = cluster.addBroker(id, directories, settings);
    String listener = config.brokerListenerName().value();
    settings.putAll(Map.of("process.roles", "broker", "node.id", String.valueOf(id),
        "listeners", listener + "://localhost:" + broker.port,
        "inter.broker.listener.name", listener, "controller.listener.names", "CONTROLLER",
        "controller.quorum.voters", FIRST_CONTROLLER + "@localhost:1",
        "listener.security.protocol.map", listener + ":PLAINTEXT,CONTROLLER:PLAINTEXT",
        "log.dirs", String.join(",", directories), "unstable.api.versions.enable", "false"));
    return new BrokerFacade(broker, new KafkaConfig(settings, false)).build();
  }

  private void configureGroups() throws Exception {
    for (String key : GROUP_SETTINGS.keySet()) {
      String wanted = config.serverProperties().get("group." + key);
      if (wanted == null) continue;
      int value = Math.max(Integer.parseInt(wanted), GROUP_SETTINGS.get(key));
      for (String group : GROUPS) cluster.configure("--group", group, key + "=" + value);
    }
  }

  private Object createTopic(String topic) throws Exception {
    if (!Topic.isInternal(topic)) return Facade.DEFAULT;
    cluster().createInternalTopic(topic);
    return null;
  }

  private void awaitAcls(AclBindingFilter filter, Collection<?> entries) throws Exception {
    try (var admin = instance.admin()) {
      Machine.waitUntil("the ACLs are " + entries, () -> admin.describeAcls(filter).values().get()
          .stream().map(AclBinding::entry).collect(Collectors.toSet()).equals(Set.copyOf(entries)));
    }
  }
}
