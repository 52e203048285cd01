package conclave.suite;

import java.io.IOException;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.common.*;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.*;
import org.apache.kafka.metadata.*;

/** Answers the calls of Kafka's metadata cache with Metadata requests to one broker. */
record MetadataFacade(Broker broker) {
  KRaftMetadataCache build() {
    return new Facade<>(KRaftMetadataCache.class)
        .answer("contains", it -> it[0] instanceof TopicPartition named
            ? partition(named).isPresent() : topic(it[0]).isPresent())
        .answer("numPartitions", it -> topic(it[0]).map(topic -> topic.partitions().size()))
        .answer("getTopicId", it -> topic(it[0]).map(topic -> topic.topicId()).orElse(Uuid.ZERO_UUID))
        .answer("hasAliveBroker", it -> nodes().containsKey(it[0]))
        .answer("getAliveBrokerNodes", it -> List.copyOf(nodes().values()))
        .answer("getLeaderAndIsr", it -> partition(named(it)).map(MetadataFacade::leaderAndIsr))
        .answer("getPartitionLeaderEndpoint", it -> leaderOf(named(it)))
        .answer("getPartitionReplicaEndpoints", it -> replicasOf((TopicPartition) it[0]))
        .build();
  }

  Optional<MetadataResponsePartition> partition(TopicPartition named) throws IOException {
    return topic(named.topic()).stream().flatMap(it -> it.partitions().stream())
        .filter(it -> it.partitionIndex() == named.partition()).findAny();
  }

  private Optional<Node> leaderOf(TopicPartition named) throws IOException {
    Map<Integer, Node> nodes = nodes();
    return partition(named).map(it -> nodes.getOrDefault(it.leaderId(), Node.noNode()));
  }

  private Map<Integer, Node> replicasOf(TopicPartition named) throws IOException {
    Map<Integer, Node> nodes = nodes();
    nodes.keySet().retainAll(partition(named).map(it -> it.replicaNodes()).orElse(List.of()));
    return nodes;
  }

  private Optional<MetadataResponseTopic> topic(Object name) throws IOException {
    return Optional.ofNullable(metadata().topics().find((String) name));
  }

  private Map<Integer, Node> nodes() throws IOException {
    return metadata().brokers().stream().collect(Collectors.toMap(
        it -> it.nodeId(), it -> new Node(it.nodeId(), it.host(), it.port(), it.rack())));
  }

  private MetadataResponseData metadata() throws IOException {
    if (!broker.isRunning()) throw TestCase.current.lacks("the metadata of a stopped broker");
    return broker.metadata();
  }

  private static TopicPartition named(Object[] arguments) {
    return new TopicPartition((String) arguments[0], (int) arguments[1]);
  }

  private static LeaderAndIsr leaderAndIsr(MetadataResponsePartition partition) {
    return new LeaderAndIsr(partition.leaderId(), partition.leaderEpoch(), partition.isrNodes(),
        LeaderRecoveryState.RECOVERED, 0);
  }
}
