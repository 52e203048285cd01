package conclave.suite;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.*;
import kafka.server.QuorumTestHarness;
import org.junit.jupiter.api.Disabled;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.*;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.*;

/**
 * The command "list CLASS..." prints CLASS#METHOD for each test that needs a cluster. The command
 * "run LOG_DIRECTORY" reads such lines. It answers each with a line for each case, and an empty one.
 */
public final class Main {
  private static final Map<String, String> JUNIT_SETTINGS = Map.of(
      "junit.jupiter.extensions.autodetection.enabled", "true",
      // Kafka's tests read their parameters from their names.
      "junit.jupiter.params.displayname.default", "{displayName}.{argumentsWithNames}",
      "junit.jupiter.execution.timeout.mode", "disabled");

  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("run")) {
      run(Path.of(arguments[1]));
      // Tests leave threads behind.
      Runtime.getRuntime().halt(0);
    }
    for (String name : List.of(arguments).subList(1, arguments.length)) {
      clusterTests(load(name)).keySet().forEach(method -> System.out.println(name + "#" + method));
    }
  }

  private static void run(Path logs) throws Exception {
    var reporter = new Reporter(logs, System.out);
    System.setOut(System.err);
    if (!Hooks.IS_AGAINST_KAFKA) Hooks.learnVersions(logs);
    var launcher = LauncherFactory.create();
    for (var input = new Scanner(System.in); input.hasNextLine(); ) {
      String[] parts = input.nextLine().split("#");
      Class<?> type = load(parts[0]);
      var selector = DiscoverySelectors.selectMethod(type, clusterTests(type).get(parts[1]));
      reporter.beginMethod(type, parts[1]);
      launcher.execute(LauncherDiscoveryRequestBuilder.request().selectors(selector)
          .configurationParameters(JUNIT_SETTINGS).build(), reporter);
      reporter.endMethod();
    }
  }

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, Main.class.getClassLoader());
  }

  private static Map<String, Method> clusterTests(Class<?> type) {
    var tests = new TreeMap<String, Method>();
    ReflectionSupport.findMethods(type, it -> isClusterTest(type, it), HierarchyTraversalMode.TOP_DOWN)
        .forEach(method -> tests.put(method.getName(), method));
    return tests;
  }

  private static boolean isClusterTest(Class<?> type, Method method) {
    if (method.isAnnotationPresent(Disabled.class)) return false;
    if (QuorumTestHarness.class.isAssignableFrom(type)) {
      return AnnotationSupport.isAnnotated(method, Testable.class);
    }
    return Arrays.stream(method.getAnnotations())
        .anyMatch(it -> it.annotationType().getSimpleName().matches("Cluster(Tests?|Template)"));
  }
}
