package conclave.suite;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.*;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.*;

/** Begins and ends a TestCase for each test of JUnit, and prints its result. */
final class Reporter implements TestExecutionListener {
  private static final int TIME_LIMIT_SECONDS = 240;

  private final Path logs;
  private final PrintStream output;
  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
  private Future<?> timer;
  private Class<?> type;
  private String method;

  Reporter(Path logs, PrintStream output) {
    this.logs = logs;
    this.output = output;
  }

  void beginMethod(Class<?> type, String method) {
    this.type = type;
    this.method = method;
  }

  void endMethod() {
    output.println();
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) begin(test);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (!test.isTest()) {
      if (result.getThrowable().isEmpty()) return;
      // The method or its class has failed outside a case.
      begin(test);
    }
    timer.cancel(false);
    output.println(TestCase.current.end(result.getThrowable().orElse(null)));
  }

  private void begin(TestIdentifier test) {
    String number = test.getUniqueIdObject().getLastSegment().getValue();
    String suffix = number.startsWith("#") && !number.equals("#1") ? "@" + number.substring(1) : "";
    var begun = TestCase.begin(type, logs.resolve(type.getSimpleName() + "." + method + suffix));
    System.out.println(test.getDisplayName());
    Thread thread = Thread.currentThread();
    timer = timers.schedule(
        () -> output.println(begun.describeHang(thread)), TIME_LIMIT_SECONDS, TimeUnit.SECONDS);
  }
}
