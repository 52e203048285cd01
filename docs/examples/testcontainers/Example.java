// Starts Conclave with the Kafka module of Testcontainers, and sends a record through it.
// It needs Java 25.
//
//   mvn dependency:copy-dependencies -DoutputDirectory=libs
//   java -cp 'libs/*' Example.java

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

void main() throws Exception {
  var image = DockerImageName.parse("conclave:1.0.0-rc1").asCompatibleSubstituteFor("apache/kafka");
  try (var kafka = new KafkaContainer(image)) {
    kafka.start();
    produce(kafka.getBootstrapServers());
    consume(kafka.getBootstrapServers());
  }
}

void produce(String servers) throws Exception {
  Map<String, Object> settings = Map.of("bootstrap.servers", servers);
  try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
    producer.send(new ProducerRecord<>("greetings", "hello")).get();
  }
}

void consume(String servers) {
  Map<String, Object> settings =
      Map.of("bootstrap.servers", servers, "group.id", "example", "auto.offset.reset", "earliest");
  try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
    consumer.subscribe(List.of("greetings"));
    consumer.poll(Duration.ofMinutes(1)).forEach(record -> IO.println(record.value()));
  }
}
