import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The load of judges/failover.py with the Java client. That module describes its interface. */
public class Load {
  public static void main(String[] arguments) throws Exception {
    String bootstrap = arguments[0];
    String topic = arguments[1];
    new Thread(() -> consume(bootstrap, topic, arguments[2])).start();
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap),
        new StringSerializer(), new StringSerializer())) {
      for (int i = 0; System.in.available() == 0; i++) {
        String value = Integer.toString(i);
        producer.send(new ProducerRecord<>(topic, value), (stored, error) ->
            report(error == null ? "acknowledged" : "failed", value,
                error == null ? stored.offset() : error));
        Thread.sleep(5);
      }
    }
    report("flushed", "-", "-");
  }

  private static void consume(String bootstrap, String topic, String protocol) {
    var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", bootstrap,
        "group.id", topic, "group.protocol", protocol, "auto.offset.reset", "earliest"),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    while (true) {
      long next = -1;
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        report("consumed", record.value(), record.offset());
        next = record.offset() + 1;
      }
      if (next < 0) continue;
      try {
        consumer.commitSync();
        report("committed", "-", next);
      } catch (KafkaException error) {
        report("uncommitted", "-", error);
      }
    }
  }

  private static void report(String event, String value, Object offset) {
    System.out.println(event + " " + System.currentTimeMillis() + " " + value + " " + offset);
  }
}
