// The driver of KafkaJS; see README.md.
const fs = require("fs");
const net = require("net");
const readline = require("readline");
const { setTimeout: delay } = require("timers/promises");
const { CompressionTypes, Kafka, Partitioners } = require("kafkajs");
const ConsumerGroup = require("kafkajs/src/consumer/consumerGroup");
const Runner = require("kafkajs/src/consumer/runner");

// A consumer that disconnects while the list of brokers changes fetches in an endless loop, which
// blocks all clients of this process; see the judge client-faults. This error ends that loop.
const { fetch } = Runner.prototype;
Runner.prototype.fetch = async function (nodeId) {
  if (this.running) return fetch.call(this, nodeId);
  console.error(`A stopped consumer of ${this.consumerGroup.groupId} has tried to fetch.`);
  throw new Error("the consumer has stopped");
};

// After a failed attempt to join, a consumer can send its commits to the former coordinator until the next
// rebalance; see the judge client-faults. This code sends them to the broker that gets the heartbeats.
const { commitOffsets } = ConsumerGroup.prototype;
ConsumerGroup.prototype.commitOffsets = function (offsets) {
  this.offsetManager.coordinator = this.coordinator;
  return commitOffsets.call(this, offsets);
};

class Client {
  records = [];

  async open(options) {
    this.options = options;
    const kafka = new Kafka({
      brokers: options.bootstrap.split(","),
      clientId: options.name,
      ssl: { ca: [fs.readFileSync(options.ca)] },
      // KafkaJS computes SCRAM in JavaScript, which would delay all other clients of this process.
      sasl: { mechanism: "plain", username: options.user, password: options.password },
      connectionTimeout: 10000,
      logCreator: () => ({ log }) => console.error(options.name, JSON.stringify(log)),
    });
    if (options.output) {
      this.producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
      await this.producer.connect();
    }
    if (options.input) await this.subscribe(kafka);
  }

  async subscribe(kafka) {
    const { group, rack, input } = this.options;
    // The workload replaces a consumer that has crashed. KafkaJS would restart it even after disconnect().
    const retry = { retries: 5, restartOnFailure: async () => false };
    // It stays with a follower that cannot serve it for metadataMaxAge; see the judge client-faults.
    this.consumer = kafka.consumer({ groupId: group, rackId: rack, maxWaitTimeInMs: 500, metadataMaxAge: 20000, retry });
    this.consumer.on(this.consumer.events.CRASH, ({ payload }) => (this.crash = payload.error));
    await this.consumer.connect();
    await this.consumer.subscribe({ topic: input, fromBeginning: true });
    const eachMessage = async ({ partition, message: { offset, key, value } }) => {
      this.records.push({ partition, offset: Number(offset), key: `${key}`, value: value && `${value}` });
    };
    await this.consumer.run({ eachMessage, autoCommit: false });
  }

  async send({ records }) {
    const compression = this.options.compression === "gzip" ? CompressionTypes.GZIP : CompressionTypes.None;
    // A call for several partitions can drop records; see the judge client-faults in tests/compat.
    for (const partition of new Set(records.map((it) => it.partition))) {
      const messages = records.filter((it) => it.partition === partition);
      await this.producer.send({ topic: this.options.output, messages, compression });
    }
  }

  async poll() {
    await delay(500);
    if (this.crash) throw new Error(`fatal: ${this.crash}`);
    return { records: this.records.splice(0) };
  }

  async commit_offsets({ offsets }) {
    const topic = this.options.input;
    await this.consumer.commitOffsets(offsets.map(({ partition, offset }) => ({ topic, partition, offset: `${offset}` })));
  }

  async close() {
    await this.producer?.disconnect();
    await this.consumer?.disconnect();
  }
}

async function serve(socket) {
  const client = new Client();
  for await (const line of readline.createInterface({ input: socket })) {
    const request = JSON.parse(line);
    const response = await client[request.op](request).catch((error) => ({ error: `${error}` }));
    socket.write(JSON.stringify(response ?? {}) + "\n");
  }
  await client.close().catch(console.error);
  socket.end();
}

const server = net.createServer({ allowHalfOpen: true, noDelay: true }, (socket) => serve(socket.on("error", console.error)));
server.listen(0, "127.0.0.1", () => console.log(`${server.address().port}`));
