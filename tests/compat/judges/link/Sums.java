import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/**
 * Reads records "PARTITION NUMBER", and writes "PARTITION NUMBER SUM" exactly once. The arguments
 * are the bootstrap servers and the directory for the state. It ends when its stdin is closed.
 */
public class Sums {
  /** Stores each number under its own key, so that a sum needs all records of the changelog. */
  static class AppendSum extends ContextualFixedKeyProcessor<String, String, String> {
    @Override
    public void process(FixedKeyRecord<String, String> record) {
      KeyValueStore<String, Long> numbers = context().getStateStore("totals");
      numbers.put(record.value(), Long.valueOf(record.value().split(" ")[1]));
      long sum = 0;
      try (var all = numbers.all()) {
        while (all.hasNext()) sum += all.next().value;
      }
      context().forward(record.withValue(record.value() + " " + sum));
    }
  }

  public static void main(String[] arguments) throws Exception {
    var builder = new StreamsBuilder();
    builder.addStateStore(Stores.keyValueStoreBuilder(
        Stores.persistentKeyValueStore("totals"), Serdes.String(), Serdes.Long()));
    builder.<String, String>stream("sums-input")
        .processValues(AppendSum::new, "totals")
        .to("sums-output", Produced.streamPartitioner(
            (topic, key, value, count) -> Optional.of(Set.of(Integer.valueOf(key)))));
    var settings = Map.of("application.id", "sums", "bootstrap.servers", arguments[0],
        "state.dir", arguments[1], "processing.guarantee", "exactly_once_v2",
        "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class,
        // Streams does not leave its group, so a promotion waits until the session has expired.
        "session.timeout.ms", 6000, "heartbeat.interval.ms", 1000);
    try (var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings))) {
      streams.start();
      System.in.read();
    }
  }
}
