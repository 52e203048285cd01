package conclave.suite;

import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kafka.server.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.controller.Controller;

/** Provides the cluster for Kafka's older tests, which extend QuorumTestHarness. */
record QuorumFacade(Cluster cluster) {
  KRaftQuorumImplementation build() {
    return new Facade<>(KRaftQuorumImplementation.class)
        .value("clusterId", cluster.id)
        .answer("controllerServer", it -> controllerServer())
        .answer("createBroker", it -> createBroker((KafkaConfig) it[0]))
        .action("shutdown", it -> cluster.close())
        .build();
  }

  ControllerServer controllerServer() {
    Controller controller = new Facade<>(Controller.class)
        .answer("findAllTopicIds", it -> CompletableFuture.completedFuture(
            cluster.running().get(0).metadata().topics().stream()
                .collect(Collectors.toMap(topic -> topic.name(), topic -> topic.topicId()))))
        .build();
    return new Facade<>(ControllerServer.class).value("controller", controller).build();
  }

  private KafkaBroker createBroker(KafkaConfig config) throws Exception {
    var settings = new HashMap<String, String>();
    config.originals().forEach((key, value) -> settings.put(key, String.valueOf(value)));
    boolean isFirst = cluster.brokers.isEmpty();
    Broker broker = cluster.addBroker(config.nodeId(), config.logDirs(), settings);
    cluster.awaitBrokers();
    if (isFirst) cluster.setTopicDefaults(settings);
    // Unlike a client, these tests call a coordinator without looking for it first.
    if (TestCase.current.type == AddPartitionsToTxnRequestServerTest.class) {
      cluster.createInternalTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    }
    return new BrokerFacade(broker, config).build();
  }
}
