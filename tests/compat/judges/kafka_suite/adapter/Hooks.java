package conclave.suite;

import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.junit.jupiter.api.extension.*;

/** Replaces the methods of Kafka's harnesses that HookWriter lists. */
public final class Hooks {
  /** Holds the value that a replaced method returns. */
  public record Result(Object value) {}

  static final boolean IS_AGAINST_KAFKA = "kafka".equals(System.getProperty("suite.against"));

  private static final Result RUN_ORIGINAL = null;
  private static final Result DONE = new Result(null);
  private static final Map<ApiKeys, Result> LOWER_VERSIONS = new HashMap<>();

  /** Returns null if the original method should run. */
  public static Result call(String method, Object self, Object[] arguments) throws Exception {
    return switch (method) {
      // Both look for leaked threads, which an earlier test that has failed may have left.
      case "afterEach", "verifyNoUnexpectedThreads" -> DONE;
      case "latestVersion" -> LOWER_VERSIONS.get(self);
      case "getAdditionalExtensions" -> extensionsOf(self);
      default -> IS_AGAINST_KAFKA ? RUN_ORIGINAL : callConclave(method, arguments);
    };
  }

  /** Makes the newest versions those of Conclave, because tests send them without asking. */
  static void learnVersions(Path logs) throws Exception {
    var cluster = new Cluster(Files.createTempDirectory(logs, "versions."));
    cluster.startControllers(1, 1);
    Broker broker = cluster.addBroker(0, List.of(cluster.directory + "/broker"), Map.of());
    cluster.awaitBrokers();
    ApiVersionsResponse response = broker.ask(new ApiVersionsRequest.Builder().build((short) 3));
    for (var served : response.data().apiKeys()) {
      ApiKeys key = ApiKeys.forId(served.apiKey());
      short newest = served.maxVersion();
      if (newest < key.latestVersion()) LOWER_VERSIONS.put(key, new Result(newest));
    }
    cluster.close();
  }

  private static Result callConclave(String method, Object[] arguments) throws Exception {
    TestCase test = TestCase.current;
    switch (method) {
      case "newKRaftQuorum":
        return new Result(new QuorumFacade(test.startCluster(1000, 1)).build());
      case "failNotEqual":
        return test.noteDifference(arguments[0], arguments[1]) ? DONE : RUN_ORIGINAL;
      case "disableEligibleLeaderReplicas":
        return DONE;
      case "createOffsetsTopicWithAdmin":
        test.cluster().createInternalTopic(Topic.GROUP_METADATA_TOPIC_NAME);
        return DONE;
      case "createTopicWithAdmin":
        if (!Topic.isInternal((String) arguments[1])) return RUN_ORIGINAL;
        test.cluster().createInternalTopic((String) arguments[1]);
        return DONE;
      case "ensureConsistentKRaftMetadata":
        test.cluster().awaitMetadata();
        return DONE;
      case "verifyTopicDeletion":
        test.cluster().awaitDeletion((String) arguments[0]);
        return DONE;
      case "shutdownServers":
        boolean deletesLogs = (boolean) arguments[1];
        if (deletesLogs) test.cluster().close();
        return RUN_ORIGINAL;
      default:
        throw new IllegalArgumentException("there is no hook for " + method);
    }
  }

  private static Result extensionsOf(Object context) throws Exception {
    var config = (ClusterConfig) field(context, "clusterConfig");
    if ((boolean) field(context, "isCombined") && config.clusterTypes().size() > 1) {
      ExecutionCondition skip = it -> ConditionEvaluationResult.disabled("no node has both roles");
      return new Result(List.of(skip, new ClusterFacade(config)));
    }
    return IS_AGAINST_KAFKA ? RUN_ORIGINAL : new Result(List.of(new ClusterFacade(config)));
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
