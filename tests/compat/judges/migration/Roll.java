import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Rolls a group from the classic protocol to KIP-848 and back while a producer writes. All members
 * are threads of this process, so it sees at once if a partition has two owners, or if a record is
 * skipped or read twice. It then exits with status 1.
 *
 * <p>The arguments are the bootstrap address, the topic, the class of the assignor, and "static" or
 * "dynamic". The group has the name of the topic. When the first member has changed its protocol,
 * the program prints "mixed" and waits for a line of input.
 */
public class Roll {
  private static final int MEMBERS = 3;
  private static final int PARTITIONS = 12;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final String bootstrap;
  private final String topic;
  private final String assignor;
  private final boolean isStatic;
  private final Admin admin;
  private final List<Member> members = new ArrayList<>();
  private final Map<Integer, Member> owners = new ConcurrentHashMap<>();
  // The offset of the next record that the group must read in each partition.
  private final Map<Integer, Long> next = new ConcurrentHashMap<>();
  private final AtomicInteger produced = new AtomicInteger();
  private volatile boolean produces = true;

  private Roll(String[] arguments) {
    bootstrap = arguments[0];
    topic = arguments[1];
    assignor = "org.apache.kafka.clients.consumer." + arguments[2];
    isStatic = arguments[3].equals("static");
    admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap));
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      fail(thread.getName() + " has ended with " + error);
    });
    new Roll(arguments).run();
    System.exit(0);
  }

  private static void fail(String why) {
    System.err.println("FAILED: " + why);
    Runtime.getRuntime().halt(1);
  }

  private void run() throws Exception {
    Thread producer = new Thread(this::produce, "producer");
    producer.start();
    for (int i = 0; i < MEMBERS; i++) members.add(new Member(i, "classic"));
    awaitProgress();
    for (int i = 0; i < MEMBERS; i++) {
      restart(i, "consumer");
      if (i > 0) continue;
      System.out.println("mixed");
      new BufferedReader(new InputStreamReader(System.in)).readLine();
    }
    for (int i = 0; i < MEMBERS; i++) restart(i, "classic");
    produces = false;
    producer.join();
    await("the group has read all records",
        () -> next.values().stream().mapToLong(it -> it).sum() == produced.get());
    System.out.println(produced + " records");
  }

  // A dynamic member starts before its predecessor stops, so partitions move between the protocols.
  private void restart(int index, String protocol) throws Exception {
    Member old = members.get(index);
    if (isStatic) old.stop();
    Member successor = new Member(index, protocol);
    members.add(successor);
    if (!isStatic) {
      awaitProgress();
      old.stop();
    }
    members.set(index, members.remove(MEMBERS));
    awaitProgress();
  }

  private void awaitProgress() throws Exception {
    await("the group is stable with the members " + members, this::isStable);
    Map<Integer, Long> before = new HashMap<>(next);
    await("the group reads all partitions", () -> next.size() == PARTITIONS
        && next.keySet().stream().allMatch(it -> next.get(it) > before.getOrDefault(it, 0L) + 5));
  }

  private boolean isStable() throws InterruptedException {
    ConsumerGroupDescription group;
    try {
      group = admin.describeConsumerGroups(List.of(topic)).all().get().get(topic);
    } catch (ExecutionException error) {
      System.err.println("cannot describe the group: " + error);
      return false;
    }
    long upgraded = members.stream().filter(it -> it.protocol.equals("consumer")).count();
    return group.groupState() == GroupState.STABLE && group.members().size() == members.size()
        && group.type() == (upgraded > 0 ? GroupType.CONSUMER : GroupType.CLASSIC)
        && group.members().stream().filter(it -> it.upgraded().orElse(false)).count() == upgraded
        && owners.size() == PARTITIONS && owners.values().containsAll(members);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > deadline) fail("timed out until " + what + "; owners: " + owners);
      Thread.sleep(50);
    }
  }

  // Sends about 1,000 records a second.
  private void produce() {
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap),
        new StringSerializer(), new StringSerializer())) {
      while (produces) {
        for (int i = 0; i < PARTITIONS; i++) {
          String value = Integer.toString(produced.getAndIncrement() / PARTITIONS);
          producer.send(new ProducerRecord<>(topic, i, null, value), (stored, error) -> {
            if (error != null) fail("the producer has given up a record: " + error);
          });
        }
        Thread.sleep(12);
      }
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  private class Member implements ConsumerRebalanceListener {
    final String protocol;
    private final String name;
    private final KafkaConsumer<String, String> consumer;
    private final Thread thread;
    private volatile boolean runs = true;

    Member(int index, String protocol) {
      this.protocol = protocol;
      name = protocol + "-" + index;
      var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap,
          "group.id", topic, "group.protocol", protocol, "client.id", name,
          "auto.offset.reset", "earliest", "enable.auto.commit", false));
      if (isStatic) settings.put("group.instance.id", "instance-" + index);
      if (protocol.equals("classic")) {
        settings.put("partition.assignment.strategy", assignor);
        settings.put("heartbeat.interval.ms", 500);
      }
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      thread = new Thread(this::consume, name);
      thread.start();
    }

    void stop() throws InterruptedException {
      runs = false;
      thread.join();
    }

    private void consume() {
      consumer.subscribe(List.of(topic), this);
      for (int polls = 0; runs; polls++) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          check(record.partition(), Long.parseLong(record.value()));
        }
        if (polls % 20 == 0) consumer.commitAsync();
      }
      consumer.close();
    }

    private void check(int partition, long number) {
      if (owners.get(partition) != this) {
        fail(name + " reads partition " + partition + " of " + owners.get(partition));
      }
      long expected = next.getOrDefault(partition, 0L);
      if (number != expected) {
        fail(name + " reads record " + number + " of partition " + partition + ", not " + expected);
      }
      next.put(partition, number + 1);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      for (TopicPartition partition : partitions) {
        Member other = owners.put(partition.partition(), this);
        if (other != null) fail(name + " got " + partition + ", which " + other + " still owns");
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      consumer.commitSync();
      for (TopicPartition partition : partitions) owners.remove(partition.partition(), this);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      if (!partitions.isEmpty()) fail(name + " has lost " + partitions);
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
