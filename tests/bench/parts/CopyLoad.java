import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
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
 * The client of link.py. With the address of the source and a topic as its arguments, it creates
 * the topic. Further arguments start the measurement: the address of the copy, the MiB of a backlog,
 * the number of backlogs, and the seconds for the lag. The first half of the backlogs and of these
 * seconds only warms up. It prints its results as JSON.
 */
public class CopyLoad {
  private static final int PARTITIONS = 6;
  private static final int RECORD_BYTES = 1024;
  private static final long TIMEOUT_NANOS = 240_000_000_000L;

  private final String source;
  private final String topic;
  private final List<TopicPartition> partitions;
  private final KafkaConsumer<byte[], byte[]> copy;

  private CopyLoad(String source, String topic, String target) {
    this.source = source;
    this.topic = topic;
    partitions = IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    copy = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", target, "allow.auto.create.topics", false),
        new ByteArrayDeserializer(), new ByteArrayDeserializer());
    copy.assign(partitions);
  }

  private static KafkaProducer<byte[], byte[]> newProducer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static void checkTime(long begun) {
    if (System.nanoTime() - begun > TIMEOUT_NANOS) throw new IllegalStateException("the copy has stalled");
  }

  private ProducerRecord<byte[], byte[]> record(int number) {
    return new ProducerRecord<>(topic, number % PARTITIONS, null, ByteBuffer.allocate(RECORD_BYTES).putInt(number).array());
  }

  private long copiedOffsets() {
    return copy.endOffsets(partitions, Duration.ofNanos(TIMEOUT_NANOS)).values().stream().mapToLong(it -> it).sum();
  }

  /** Returns the MB per second at which one backlog is copied. */
  private double copyBacklog(int records) throws InterruptedException {
    long goal = copiedOffsets() + records;
    try (var producer = newProducer(Map.of("bootstrap.servers", source, "transactional.id", topic,
             "batch.size", 64 << 10, "transaction.timeout.ms", 600_000))) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int i = 0; i < records; i++) producer.send(record(i));
      producer.flush();
      if (copiedOffsets() > goal - records / 2) throw new IllegalStateException("the copy has begun before the commit");
      long begun = System.nanoTime();
      producer.commitTransaction();
      for (; copiedOffsets() < goal; Thread.sleep(20)) checkTime(begun);
      return 1e3 * records * RECORD_BYTES / (System.nanoTime() - begun);
    }
  }

  /** Sends one record each millisecond, and stores the time of each acknowledgement. */
  private void sendSteadily(long[] acknowledged) {
    try (var producer = newProducer(Map.of("bootstrap.servers", source))) {
      producer.partitionsFor(topic);
      long begun = System.nanoTime();
      for (int i = 0; i < acknowledged.length; i++) {
        int number = i;
        LockSupport.parkNanos(begun + i * 1_000_000L - System.nanoTime());
        producer.send(record(i), (metadata, error) -> acknowledged[number] = System.nanoTime());
      }
    }
  }

  /** Returns the sorted lags in milliseconds. */
  private double[] measureLags(int records) throws InterruptedException {
    long[] acknowledged = new long[records];
    long[] arrived = new long[records];
    copy.seekToEnd(partitions);
    partitions.forEach(copy::position);
    var sender = new Thread(() -> sendSteadily(acknowledged));
    sender.start();
    for (long begun = System.nanoTime(), count = 0; count < records; checkTime(begun)) {
      for (var record : copy.poll(Duration.ofSeconds(1))) {
        int number = ByteBuffer.wrap(record.value()).getInt();
        // The last records of a backlog may still arrive, and MirrorMaker may repeat a record.
        if (number >= records || arrived[number] != 0) continue;
        arrived[number] = System.nanoTime();
        count++;
      }
    }
    sender.join();
    return IntStream.range(records / 2, records).mapToDouble(i -> (arrived[i] - acknowledged[i]) / 1e6).sorted().toArray();
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 2) {
      try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
        admin.createTopics(List.of(new NewTopic(arguments[1], PARTITIONS, (short) 1))).all().get();
      }
      System.out.println("{}");
      return;
    }
    var it = new CopyLoad(arguments[0], arguments[1], arguments[2]);
    double[] speeds = new double[Integer.parseInt(arguments[4])];
    for (int i = 0; i < speeds.length; i++) speeds[i] = it.copyBacklog((Integer.parseInt(arguments[3]) << 20) / RECORD_BYTES);
    double[] warm = Arrays.stream(speeds).skip(speeds.length / 2).sorted().toArray();
    double[] lags = it.measureLags(1000 * Integer.parseInt(arguments[5]));
    System.out.println("{\"mb_per_second\": " + warm[warm.length / 2] + ", \"backlogs\": " + Arrays.toString(speeds)
        + ", \"p50_ms\": " + lags[lags.length / 2] + ", \"p99_ms\": " + lags[lags.length * 99 / 100] + "}");
    System.exit(0);
  }
}
