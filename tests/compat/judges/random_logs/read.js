// The reader with KafkaJS; see __init__.py.
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: process.argv[2].split(","), logLevel: logLevel.NOTHING });

async function read(line, number) {
  const [topic, first, last, isolation, limit] = line.split(" ");
  const consumer = kafka.consumer({
    groupId: `kafkajs-${number}`,
    readUncommitted: isolation === "read_uncommitted",
    maxBytesPerPartition: Number(limit),
    maxWaitTimeInMs: 50,
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const records = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
    const eachMessage = async ({ message }) => {
      records.push(`${message.offset}:${message.value?.length ?? 0}`);
      if (Number(message.offset) >= Number(last)) resolve();
    };
    consumer.on(consumer.events.GROUP_JOIN, () => consumer.seek({ topic, partition: 0, offset: first }));
    consumer.run({ eachMessage, autoCommit: false }).catch(reject);
    setTimeout(() => reject(new Error(`the read "${line}" stops after ${records.at(-1)}`)), 60000).unref();
  });
  await consumer.disconnect();
  return records.join(" ");
}

// KafkaJS reads only in groups. The reads run side by side, because each waits for a rebalance.
const lines = require("fs").readFileSync(0, "utf8").trim().split("\n");
Promise.all(lines.map(read)).then((results) => console.log(results.join("\n")));
