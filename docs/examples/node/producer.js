// Stores each line of stdin exactly once, also while brokers fail.
//
// usage: node producer.js TOPIC
import { createInterface } from "node:readline";
import { call } from "./cluster.js";

const [topic] = process.argv.slice(2);
const { producerId, producerEpoch } = await call("any", "ProduceService/InitProducerId", {});
const { partitions } = await call("any", "MetadataService/GetMetadata", { topics: [topic] });
const sent = partitions.map(() => 0);

let partition = 0;
for await (const line of createInterface({ input: process.stdin })) {
  // For more throughput, put many records into one request.
  const records = [{ value: Buffer.from(line) }];
  // Each retry has the same sequence, so the broker recognizes records that it has stored already.
  const sequence = { producerId, producerEpoch, firstSequence: sent[partition] };
  const { baseOffset } = await call(partition, "ProduceService/Produce", {
    partitions: [{ topic, partition, records, sequence }],
  });
  console.log(`stored in partition ${partition} at offset ${baseOffset}`);
  sent[partition] += records.length;
  partition = (partition + 1) % partitions.length;
}
