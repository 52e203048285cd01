// Sends each line of its input to the partitions 0 and 1 in one call, and prints it after the success.
const { Kafka, logLevel } = require("kafkajs");

async function main([brokers, topic]) {
  const producer = new Kafka({ brokers: brokers.split(","), logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  for await (const value of require("readline").createInterface({ input: process.stdin })) {
    await producer.send({ topic, messages: [0, 1].map((partition) => ({ partition, value })) });
    console.log(`sent ${value}`);
  }
}

main(process.argv.slice(2));
