package conclave.suite;

import java.io.*;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.pool.TypePool;

/** Writes copies of a few classes to the given directory. Their listed methods call Hooks first. */
public final class HookWriter {
  private static final Map<String, String> METHODS = Map.of(
      "org.apache.kafka.common.test.junit.RaftClusterInvocationContext", "getAdditionalExtensions",
      "org.apache.kafka.common.test.junit.ClusterTestExtensions", "afterEach",
      "org.apache.kafka.common.protocol.ApiKeys", "latestVersion",
      "kafka.server.QuorumTestHarness", "newKRaftQuorum",
      "kafka.server.QuorumTestHarness$", "verifyNoUnexpectedThreads",
      "kafka.utils.TestUtils$", "createOffsetsTopicWithAdmin createTopicWithAdmin shutdownServers "
          + "ensureConsistentKRaftMetadata verifyTopicDeletion",
      "kafka.api.PlaintextAdminIntegrationTest", "disableEligibleLeaderReplicas",
      "org.junit.jupiter.api.AssertEquals", "failNotEqual");

  public static void main(String[] arguments) throws IOException {
    for (String name : METHODS.keySet()) {
      var type = TypePool.Default.ofSystemLoader().describe(name).resolve();
      String[] methods = METHODS.get(name).split(" ");
      new ByteBuddy().decorate(type, ClassFileLocator.ForClassLoader.ofSystemLoader())
          .visit(Advice.to(HookWriter.class).on(ElementMatchers.namedOneOf(methods)))
          .make().saveIn(new File(arguments[0]));
    }
  }

  @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
  static Hooks.Result enter(@Advice.Origin("#m") String method,
      @Advice.This(optional = true) Object self, @Advice.AllArguments Object[] arguments)
      throws Exception {
    return Hooks.call(method, self, arguments);
  }

  @Advice.OnMethodExit
  static void exit(@Advice.Enter Hooks.Result replacement,
      @Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object result) {
    if (replacement != null) result = replacement.value();
  }
}
