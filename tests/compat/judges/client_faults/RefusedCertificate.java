// Uses partition 0 of a topic, while the leader of partition 1 has a certificate that is not trusted.
// The arguments are "consume" or "produce", the bootstrap addresses, the topic, and the trusted
// certificate. It prints what went wrong, and ends.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.serialization.*;

public class RefusedCertificate {
  private static String consume(Map<String, Object> settings, String topic) {
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
    for (var partition : consumer.assignment()) consumer.seek(partition, 0);
    for (long received = 0; ; ) {
      try {
        received += consumer.poll(Duration.ofMillis(100)).count();
      } catch (AuthenticationException expected) {
        if (consumer.position(new TopicPartition(topic, 0)) > received) return "skipped records";
      }
    }
  }

  // Returns the result of one record from a new producer. The producer stays open while it waits.
  private static Future<RecordMetadata> send(Map<String, Object> common, String topic, boolean isIdempotent)
      throws Exception {
    var settings = new HashMap<>(common);
    settings.put("enable.idempotence", isIdempotent);
    while (true) {
      var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      var result = producer.send(new ProducerRecord<>(topic, 0, "", ""));
      try {
        result.get(20, TimeUnit.SECONDS);
        producer.close(Duration.ZERO);
        return result;
      } catch (TimeoutException stalled) {
        return result;
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof AuthenticationException)) throw error;
        producer.close(Duration.ZERO);
      }
    }
  }

  // A new producer asks a random broker for its id, so only some producers stall. A producer without
  // idempotence needs no id. Its success shows that the broker is not the cause of the stall.
  private static String produce(Map<String, Object> settings, String topic) throws Exception {
    while (true) {
      var result = send(settings, topic, true);
      if (!result.isDone() && send(settings, topic, false).isDone() && !result.isDone()) return "stalled";
    }
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[1], "security.protocol", "SSL",
        "ssl.truststore.type", "PEM", "ssl.truststore.location", arguments[3],
        "ssl.endpoint.identification.algorithm", "", "max.poll.records", 1);
    System.out.println("result: " + (arguments[0].equals("consume")
        ? consume(settings, arguments[2]) : produce(settings, arguments[2])));
    System.exit(0);
  }
}
