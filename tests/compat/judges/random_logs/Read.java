import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The reader with Kafka's Java client; see __init__.py. */
public class Read {
  public static void main(String[] arguments) {
    var bytes = new ByteArrayDeserializer();
    for (var input = new Scanner(System.in); input.hasNext(); System.out.println()) {
      var partition = new TopicPartition(input.next(), 0);
      long first = input.nextLong();
      long last = input.nextLong();
      Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0],
          "isolation.level", input.next(), "max.partition.fetch.bytes", input.next(),
          "auto.offset.reset", "none", "fetch.max.wait.ms", 50);
      try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, first);
        while (consumer.position(partition) <= last) {
          for (var record : consumer.poll(Duration.ofSeconds(1))) {
            System.out.print(record.offset() + ":" + Math.max(record.serializedValueSize(), 0) + " ");
          }
        }
      }
    }
  }
}
