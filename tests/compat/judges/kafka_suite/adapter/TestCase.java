package conclave.suite;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** Owns the cluster and the logs of one case, and collects its result. */
final class TestCase {
  /** These helpers of the tests depend on the exception of a failed assertion. */
  private static final String RETRYING_METHODS = "retry.*|waitForCondition|tryUntil.*|assertThrows";

  static volatile TestCase current;

  final Class<?> type;
  private final Path logs;
  private final PrintStream log;
  private final long begunAt = System.nanoTime();
  private final Set<Integer> differingLines = new ConcurrentSkipListSet<>();
  private volatile String firstDifference = "";
  private volatile String missingPart;
  private volatile Cluster cluster;

  private TestCase(Class<?> type, Path logs) throws IOException {
    this.type = type;
    this.logs = Files.createDirectories(logs);
    log = new PrintStream(logs.resolve("test.log").toFile());
  }

  /** Makes a new case the current one. It has the name of the directory for its logs. */
  static TestCase begin(Class<?> type, Path logs) {
    try {
      current = new TestCase(type, logs);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    System.setOut(current.log);
    System.setErr(current.log);
    return current;
  }

  Cluster startCluster(int firstController, int controllers) throws Exception {
    cluster = new Cluster(logs);
    cluster.startControllers(firstController, controllers);
    return cluster;
  }

  Cluster cluster() {
    return cluster;
  }

  /** Returns the error that ends a test which needs something that the adapter does not have. */
  Error lacks(String part) {
    missingPart = part;
    return new Error("the adapter lacks " + part);
  }

  /** Returns true if the test continues after a failed assertEquals, which then hides nothing. */
  boolean noteDifference(Object expected, Object actual) {
    StackTraceElement[] stack = new Throwable().getStackTrace();
    if (Arrays.stream(stack).anyMatch(it -> it.getMethodName().matches(RETRYING_METHODS))) {
      return false;
    }
    String text = "line " + lineIn(stack) + " expects <" + expected + ">, but gets <" + actual + ">";
    if (differingLines.add(lineIn(stack))) log.println(text);
    if (firstDifference.isEmpty()) firstDifference = text;
    return true;
  }

  /** Ends the nodes, and returns the line with the result. The failure may be null. */
  String end(Throwable failure) {
    if (failure != null) failure.printStackTrace(log);
    log.close();
    if (cluster != null) {
      cluster.close();
      if (!cluster.crashes.isEmpty()) return describe("crashes a node", cluster.crashes);
    }
    if (failure != null && missingPart != null) return describe("needs " + missingPart, failure);
    var parts = new StringJoiner(", ").setEmptyValue("passes");
    if (!differingLines.isEmpty()) {
      parts.add("differs at "
          + differingLines.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }
    if (failure != null) parts.add("fails at " + lineIn(failure.getStackTrace()));
    return describe(parts.toString(), failure == null ? firstDifference : failure);
  }

  String describeHang(Thread thread) {
    return describe("hangs", "the test waits in line " + lineIn(thread.getStackTrace()));
  }

  private String describe(String result, Object details) {
    return String.format("%s\t%s\t%d\t%.500s", logs.getFileName(), result,
        (System.nanoTime() - begunAt) / 1_000_000_000, details.toString().replaceAll("[^!-~]+", " "));
  }

  /** Returns the innermost line of the test's class in a stack, or 0 if there is none. */
  private int lineIn(StackTraceElement[] stack) {
    return Arrays.stream(stack).filter(it -> it.getClassName().startsWith(type.getName()))
        .mapToInt(StackTraceElement::getLineNumber).findFirst().orElse(0);
  }
}
