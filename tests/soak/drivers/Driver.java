// The driver of Kafka's Java client; see README.md.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.*;
import java.net.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.serialization.*;

public class Driver implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private JsonNode options;
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> consumer;
  private KafkaShareConsumer<String, String> worker;

  private String option(String name) {
    return options.get(name).asText();
  }

  private Map<String, Object> settings(Map<String, Object> more) {
    var settings = new HashMap<>(more);
    // The client computes the hash for SCRAM again for each connection, which loads the machine.
    boolean usesScram = option("name").hashCode() % 8 == 0;
    settings.putAll(Map.of("bootstrap.servers", option("bootstrap"), "client.id", option("name"),
        "security.protocol", "SASL_SSL", "ssl.truststore.type", "PEM",
        "ssl.truststore.location", option("ca"), "sasl.mechanism", usesScram ? "SCRAM-SHA-256" : "PLAIN",
        "sasl.jaas.config", "org.apache.kafka.common.security."
            + (usesScram ? "scram.ScramLoginModule" : "plain.PlainLoginModule") + " required "
            + "username=\"" + option("user") + "\" password=\"" + option("password") + "\";"));
    settings.values().removeIf(""::equals);
    return settings;
  }

  private void open(JsonNode request) {
    options = request;
    if (!option("output").isEmpty()) {
      producer = new KafkaProducer<>(settings(Map.of("compression.type", option("compression"),
          "transactional.id", option("transactional_id"), "transaction.timeout.ms", 20000)),
          new StringSerializer(), new StringSerializer());
      if (!option("transactional_id").isEmpty()) producer.initTransactions();
    }
    if (option("protocol").equals("share")) {
      worker = new KafkaShareConsumer<>(settings(Map.of("group.id", option("group"),
          "share.acknowledgement.mode", "explicit", "max.poll.records", 50)),
          new StringDeserializer(), new StringDeserializer());
      worker.subscribe(List.of(option("input")));
    } else if (!option("input").isEmpty()) {
      consumer = new KafkaConsumer<>(settings(Map.of("group.id", option("group"),
          "group.protocol", option("protocol"), "client.rack", option("rack"),
          "isolation.level", "read_committed", "auto.offset.reset", "earliest",
          "enable.auto.commit", false)), new StringDeserializer(), new StringDeserializer());
      consumer.subscribe(List.of(option("input")));
    }
  }

  private void send(JsonNode records, ObjectNode response) throws Exception {
    var results = new ArrayList<Future<RecordMetadata>>();
    for (JsonNode it : records) {
      results.add(producer.send(new ProducerRecord<>(option("output"), it.get("partition").asInt(),
          it.get("key").asText(), it.get("value").textValue())));
    }
    var offsets = response.putArray("offsets");
    for (var result : results) offsets.add(result.get().offset());
  }

  private void poll(ObjectNode response) {
    var records = response.putArray("records");
    for (var it : consumer.poll(Duration.ofMillis(500))) describe(it, records.addObject());
  }

  private static void describe(ConsumerRecord<String, String> record, ObjectNode target) {
    target.put("partition", record.partition()).put("offset", record.offset())
        .put("key", record.key()).put("value", record.value());
  }

  private void doJob(ConsumerRecord<String, String> job, ObjectNode attempt) throws Exception {
    long kind = job.offset() % 20, count = job.deliveryCount().orElseThrow();
    var outcome = kind == 0 ? AcknowledgeType.REJECT
        : kind == 1 || (kind == 2 && count == 1) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
    describe(job, attempt.putObject("record"));
    attempt.put("count", count).put("outcome", outcome.toString()).put("begin", System.nanoTime());
    Thread.sleep(job.offset() % 200 == 3 ? 4000 : 5);
    attempt.put("end", System.nanoTime()).put("error", "the commit has no result");
    worker.acknowledge(job, outcome);
  }

  private void takeAttempts(ObjectNode response) throws Exception {
    ArrayNode attempts = response.put("is_running", worker != null).putArray("attempts");
    if (worker == null) return;
    for (var job : worker.poll(Duration.ofMillis(500))) doJob(job, attempts.addObject());
    worker.commitSync().forEach((partition, error) -> {
      for (JsonNode it : attempts) {
        if (it.at("/record/partition").asInt() != partition.partition()) continue;
        ((ObjectNode) it).put("error", error.map(Object::toString).orElse(""));
      }
    });
  }

  private void stopWorker() {
    var stopping = worker;
    worker = null;
    if (stopping != null) stopping.close();
  }

  private Map<TopicPartition, OffsetAndMetadata> offsets(JsonNode request) {
    var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
    for (JsonNode it : request.get("offsets")) {
      offsets.put(new TopicPartition(option("input"), it.get("partition").asInt()),
          new OffsetAndMetadata(it.get("offset").asLong()));
    }
    return offsets;
  }

  private void commit(JsonNode request) {
    if (consumer != null) {
      producer.sendOffsetsToTransaction(offsets(request), consumer.groupMetadata());
    }
    producer.commitTransaction();
  }

  private ObjectNode handle(JsonNode request) {
    ObjectNode response = JSON.createObjectNode();
    try {
      switch (request.get("op").asText()) {
        case "open" -> open(request);
        case "send" -> send(request.get("records"), response);
        case "poll" -> poll(response);
        case "commit_offsets" -> consumer.commitSync(offsets(request));
        case "begin" -> producer.beginTransaction();
        case "abort" -> producer.abortTransaction();
        case "commit" -> commit(request);
        case "take_attempts" -> takeAttempts(response);
        case "stop_worker" -> stopWorker();
        default -> throw new IllegalArgumentException("unknown request " + request);
      }
    } catch (AuthenticationException error) {
      // poll() can throw this after it has moved its position, so a consumer must not continue.
      response.put("error", "fatal: " + error);
    } catch (Exception error) {
      response.put("error", error + (error.getCause() == null ? "" : "; " + error.getCause()));
    }
    return response;
  }

  @Override
  public void close() {
    if (producer != null) producer.close(Duration.ofSeconds(5));
    if (consumer != null) consumer.close();
    stopWorker();
  }

  private static void serve(Socket socket) {
    try (socket; var driver = new Driver()) {
      socket.setTcpNoDelay(true);
      var lines = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      for (String line; (line = lines.readLine()) != null; ) {
        socket.getOutputStream().write((driver.handle(JSON.readTree(line)) + "\n").getBytes());
      }
    } catch (IOException error) {
      error.printStackTrace();
    }
  }

  public static void main(String[] arguments) throws IOException {
    var listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    System.out.println(listener.getLocalPort());
    while (true) {
      Socket socket = listener.accept();
      new Thread(() -> serve(socket)).start();
    }
  }
}
