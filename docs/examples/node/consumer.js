// Prints the records of a topic as a member of a consumer group. It commits after it has printed,
// so the group may repeat records after a failure, but never skips one.
//
// usage: node consumer.js TOPIC GROUP
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { call } from "./cluster.js";

const [topic, group] = process.argv.slice(2);
const member = { group, memberId: randomUUID(), memberEpoch: 0 };
let owned = { topics: [] };

// These errors mean that the member has lost its partition or its membership.
const LOST = ["UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "STALE_MEMBER_EPOCH"];
const askCoordinator = (method, request) => call(group, `GroupService/${method}`, request, LOST);

async function heartbeat() {
  const response = await askCoordinator("ConsumerHeartbeat", { ...member, owned, topics: { names: [topic] } });
  // After an error, the next heartbeat joins the group again.
  member.memberEpoch = response.error ? 0 : response.memberEpoch;
  owned = response.error ? { topics: [] } : response.assignment;
}

/** Prints and commits the next records of one partition. */
async function read(partition) {
  const topics = [{ topic, partitions: [partition] }];
  const offset = (await askCoordinator("FetchOffsets", { group, topics, requireStable: true })).offset ?? "0";
  const request = { decode: true, readCommitted: true, maxWaitMs: 100, partitions: [{ topic, partition, offset }] };
  const result = await call(partition, "FetchService/Fetch", request, ["OFFSET_OUT_OF_RANGE"]);
  if (result.error) console.error(`${result.error.message}; continuing at the earliest record`);
  for (const record of result.records) console.log(`${record.value ?? ""}`);
  const next = result.error ? result.logStartOffset : result.nextOffset;
  if (next !== offset) await askCoordinator("CommitOffsets", { ...member, offsets: [{ topic, partition, offset: next }] });
}

let isRunning = true;
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => (isRunning = false));
// Each round commits all its work, so the member can give up any partition at the next heartbeat.
while (isRunning) {
  await heartbeat();
  await (owned.topics.length > 0 ? Promise.all(owned.topics[0].partitions.map(read)) : sleep(500));
}
member.memberEpoch = -1; // Leaves the group.
await heartbeat();
