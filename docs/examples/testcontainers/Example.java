// Starts Conclave with the Kafka module of Testcontainers, and sends a record through it.
//
//   mvn dependency:copy-dependencies -DoutputDirectory=libs
//   java -cp 'libs/*' Example.java

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

public class Example {
  public static void main(String[] arguments) throws Exception {
    var image = DockerImageName.parse("conclave:1.0.0-rc1").asCompatibleSubstituteFor("apache/kafka");
    try (var kafka = new KafkaContainer(image)) {
      kafka.start();
      produce(kafka.getBootstrapServers());
      consume(kafka.getBootstrapServers());
    }
  }

  static void produce(String servers) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("greetings", "hello")).get();
    }
  }

  static void consume(String servers) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", servers, "group.id", "example", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("greetings"));
      consumer.poll(Duration.ofMinutes(1)).forEach(record -> System.out.println(record.value()));
    }
  }
}
