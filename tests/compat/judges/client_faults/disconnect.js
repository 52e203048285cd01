// Calls disconnect() while a consumer restarts its fetch loops, and prints whether that call returns.
// The arguments are a bootstrap address, and the name of the topic and of the group.
const fs = require("fs");
const { Kafka, logLevel } = require("kafkajs");

const [bootstrap, topic] = process.argv.slice(2);
let isStopping = false;
let fetchesSinceTimer = 0;
setInterval(() => (fetchesSinceTimer = 0), 1);

function finish(result) {
  fs.writeSync(1, `result: ${result}\n`);
  process.exit(0);
}

function onLog({ log: { message } }) {
  if (message === "Rebalancing fetchers...") console.log(message);
  if (message === "Stopping fetchers..." && !isStopping) {
    isStopping = true;
    queueMicrotask(() => consumer.disconnect().then(() => finish("returned")));
  }
  if (message === "consumer not running, exiting" && ++fetchesSinceTimer === 100000) finish("blocked");
}

const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.DEBUG, logCreator: () => onLog });
const consumer = kafka.consumer({ groupId: topic, metadataMaxAge: 1000 });
consumer.on(consumer.events.FETCH, () => console.log("fetching"));
consumer.connect().then(() => consumer.subscribe({ topic })).then(() => consumer.run({ eachMessage: async () => {} }));
