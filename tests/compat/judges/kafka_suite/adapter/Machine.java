package conclave.suite;

import java.io.IOException;
import java.net.*;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/** Provides addresses, runs Conclave's programs, and waits for conditions. */
final class Machine {
  /** The judge resolves "localhost" to a loopback host that only this JVM uses. */
  static final String HOST = new InetSocketAddress("localhost", 0).getAddress().getHostAddress();

  // Ports are not used twice, because a client of an earlier test may still be connecting.
  private static int nextPort = 10_000;

  static synchronized int newPort() throws IOException {
    while (true) {
      try (var probe = new ServerSocket(nextPort++, 1, InetAddress.getByName(HOST))) {
        return probe.getLocalPort();
      } catch (BindException taken) {
        // A program that listens on 0.0.0.0 has its port on every host.
      }
    }
  }

  static String address(int port) {
    return HOST + ":" + port;
  }

  static Process startServer(String role, Map<String, ?> settings, Path log) throws IOException {
    var arguments = new ArrayList<String>();
    settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
    return program("conclave-" + role, arguments)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
  }

  /** Runs the command "conclave", and throws an exception if it fails. */
  static void conclave(List<?> arguments) throws Exception {
    Process process = program("conclave", arguments).start();
    var output = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0) throw new IOException("conclave " + arguments + ": " + output);
  }

  static void waitUntil(String description, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.call()) {
      if (System.nanoTime() > deadline) throw new TimeoutException("waited until " + description);
      Thread.sleep(40);
    }
  }

  private static ProcessBuilder program(String name, List<?> arguments) {
    var builder = new ProcessBuilder(System.getProperty("suite.programs") + "/" + name);
    arguments.forEach(it -> builder.command().add(it.toString()));
    return builder.redirectErrorStream(true);
  }
}
