// Commits an offset again and again, and ends if a commit fails although the heartbeats succeed.
// The arguments are the bootstrap addresses, and the name of the topic and of the group.
const { setTimeout: delay } = require("timers/promises");
const { Kafka, logLevel } = require("kafkajs");

async function main([brokers, topic]) {
  const kafka = new Kafka({ brokers: brokers.split(","), logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: topic, heartbeatInterval: 10, maxWaitTimeInMs: 10 });
  let heartbeats = 0;
  consumer.on(consumer.events.HEARTBEAT, () => heartbeats++);
  consumer.on(consumer.events.GROUP_JOIN, () => console.log("joined"));
  await consumer.connect();
  await consumer.subscribe({ topic });
  await consumer.run({ eachMessage: async () => {}, autoCommit: false });
  for (;;) {
    heartbeats = 0;
    // KafkaJS repeats a failed commit for about ten seconds before this call fails.
    await consumer.commitOffsets([{ topic, partition: 0, offset: "0" }]).catch((error) => {
      if (heartbeats < 100) return;
      console.log(`result: ${error.message}`);
      process.exit(0);
    });
    await delay(100);
  }
}

main(process.argv.slice(2));
