// Prints the records of a topic, as a member of the group with the name of the topic.
const { Kafka, logLevel } = require("kafkajs");

async function main([brokers, topic]) {
  const kafka = new Kafka({ brokers: brokers.split(","), logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: topic, rackId: "rack-2", maxWaitTimeInMs: 50 });
  consumer.on(consumer.events.GROUP_JOIN, () => console.log("joined"));
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(`read ${message.value}`) });
}

main(process.argv.slice(2));
