import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The client of transactions.py. Its arguments are the bootstrap address, the name of a new topic,
 * and the seconds for each of its phases. It prints its results as JSON.
 */
public class Transactions {
  private static final int PARTITIONS = 3;
  private static final int RECORDS_PER_TRANSACTION = 10;
  private static final byte[] VALUE = new byte[100];

  private final String topic;
  private final long phaseNanos;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  // The times at which the consumer has had all records of a transaction.
  private final BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();

  private Transactions(String bootstrap, String topic, double seconds) {
    this.topic = topic;
    phaseNanos = (long) (seconds * 1e9);
    producer = new KafkaProducer<>(
        Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", topic),
        new ByteArraySerializer(), new ByteArraySerializer());
    consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", bootstrap, "isolation.level", "read_committed"),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void beginAndSend() {
    producer.beginTransaction();
    for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
      producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, VALUE));
    }
  }

  private void startConsumer() {
    var partitions = IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    consumer.assign(partitions);
    consumer.seekToEnd(partitions);
    partitions.forEach(consumer::position);
    new Thread(() -> {
      for (long records = 0; true;) {
        int count = consumer.poll(Duration.ofSeconds(1)).count();
        long now = System.nanoTime();
        while (count-- > 0) {
          if (++records % RECORDS_PER_TRANSACTION == 0) arrivals.add(now);
        }
      }
    }).start();
  }

  private long nextArrival() throws InterruptedException {
    Long time = arrivals.poll(60, TimeUnit.SECONDS);
    if (time == null) throw new IllegalStateException("a committed transaction has not arrived in 60 s");
    return time;
  }

  /** Returns transactions per second. The consumer must receive all of them. */
  private double measureRate() throws InterruptedException {
    long begun = System.nanoTime();
    int count = 0;
    for (; System.nanoTime() - begun < phaseNanos; count++) {
      beginAndSend();
      producer.commitTransaction();
    }
    double rate = count * 1e9 / (System.nanoTime() - begun);
    while (count-- > 0) nextArrival();
    return rate;
  }

  /** Returns the sorted milliseconds from each call of commitTransaction() until the arrival. */
  private List<Double> measureDelays() throws InterruptedException {
    List<Double> delays = new ArrayList<>();
    for (long begun = System.nanoTime(); System.nanoTime() - begun < phaseNanos;) {
      beginAndSend();
      producer.flush();
      long called = System.nanoTime();
      producer.commitTransaction();
      long arrived = nextArrival();
      if (arrived < called) throw new IllegalStateException("records have arrived before their commit");
      delays.add((arrived - called) / 1e6);
    }
    Collections.sort(delays);
    return delays;
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);
    });
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
      admin.createTopics(List.of(new NewTopic(arguments[1], PARTITIONS, (short) 3))).all().get();
    }
    var it = new Transactions(arguments[0], arguments[1], Double.parseDouble(arguments[2]));
    it.producer.initTransactions();
    it.startConsumer();
    // The first phase only warms up.
    it.measureRate();
    double rate = it.measureRate();
    List<Double> delays = it.measureDelays();
    System.out.println("{\"per_second\": " + rate + ", \"p50_ms\": " + delays.get(delays.size() / 2)
        + ", \"p99_ms\": " + delays.get(delays.size() * 99 / 100) + "}");
    System.exit(0);
  }
}
