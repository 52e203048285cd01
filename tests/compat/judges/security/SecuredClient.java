import java.io.FileReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The scenarios of java_client.py. The arguments are the scenario, the topic, and the files with
 * the settings of the producer and of the consumer. Each line of the output is NAME=VALUE.
 */
public class SecuredClient {
  private final String topic;
  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;
  private int records = 0;

  public static void main(String[] arguments) throws Exception {
    var client = new SecuredClient(arguments[1], read(arguments[2]), read(arguments[3]));
    try (client.producer; client.consumer) {
      switch (arguments[0]) {
        case "exchange" -> client.exchange(100);
        case "reauthenticate" -> client.reauthenticate();
        case "exceed-quota" -> client.exceedQuota();
        case "expect-errors" -> client.expectErrors();
        default -> throw new IllegalArgumentException("there is no scenario " + arguments[0]);
      }
      report("records", client.records);
    }
  }

  private SecuredClient(String topic, Properties producing, Properties consuming) {
    this.topic = topic;
    producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer());
    consumer = new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer());
  }

  /** Produces records, checks that the consumer gets them in order, and commits. */
  private void exchange(int count) throws Exception {
    int end = records + count;
    for (int i = records; i < end; i++) send(Integer.toString(i));
    if (records == 0) consumer.subscribe(List.of(topic));
    while (records < end) {
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        if (!record.value().equals(Integer.toString(records++)))
          throw new IllegalStateException("the consumer did not expect " + record);
      }
    }
    consumer.commitSync();
  }

  /** Exchanges records until both clients have logged in again on several connections. */
  private void reauthenticate() throws Exception {
    exchange(1);
    // A client may close the connection with which it has found the brokers.
    double closed = both("connection-close-total");
    while (metric(producer.metrics(), "successful-reauthentication-total") < 2
        || metric(consumer.metrics(), "successful-reauthentication-total") < 4) {
      exchange(1);
      Thread.sleep(50);
    }
    report("closed", (long) (both("connection-close-total") - closed));
    report("failed", (long) both("failed-reauthentication-total"));
    report("retries", (long) metric(producer.metrics(), "record-retry-total"));
  }

  /** Produces two megabytes. */
  private void exceedQuota() throws Exception {
    double throttled = 0;
    for (; records < 20; records++) {
      send("x".repeat(100_000));
      double longest = metric(producer.metrics(), "produce-throttle-time-max");
      if (longest > throttled) throttled = longest;
    }
    report("throttle-ms", (long) throttled);
    report("retries", (long) metric(producer.metrics(), "record-retry-total"));
  }

  /** Reports the first exception of each client. A client that keeps retrying reports a timeout. */
  private void expectErrors() throws Exception {
    try {
      send("refused");
    } catch (ExecutionException error) {
      report("producer", error.getCause().getClass().getSimpleName());
    }
    try {
      consumer.subscribe(List.of(topic));
      consumer.poll(Duration.ofSeconds(30));
    } catch (ApiException error) {
      report("consumer", error.getClass().getSimpleName());
    }
  }

  private void send(String value) throws Exception {
    producer.send(new ProducerRecord<>(topic, value)).get();
  }

  private double both(String name) {
    return metric(producer.metrics(), name) + metric(consumer.metrics(), name);
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return (Double) metrics.values().stream()
        .filter(it -> it.metricName().name().equals(name) && it.metricName().tags().size() == 1)
        .findFirst().orElseThrow().metricValue();
  }

  private static Properties read(String path) throws Exception {
    var properties = new Properties();
    try (var file = new FileReader(path)) {
      properties.load(file);
    }
    return properties;
  }

  private static void report(String name, Object value) {
    System.out.println(name + "=" + value);
  }
}
