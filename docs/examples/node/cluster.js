// Connects to the brokers, and repeats calls as docs/grpc.md describes. It reads CONCLAVE_BOOTSTRAP,
// PROTO_DIR (which contains conclave/v1), and for a secured cluster CA_FILE and LOGIN (USER:PASSWORD).
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { checkServerIdentity } from "node:tls";
import grpc from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

const { CONCLAVE_BOOTSTRAP, PROTO_DIR, CA_FILE, LOGIN } = process.env;
const files = ["metadata", "produce", "fetch", "group"].map((name) => `conclave/v1/${name}_service.proto`);
// Producer ids do not fit into a number, so 64-bit values are strings.
const api = grpc.loadPackageDefinition(
  loadSync(files, { includeDirs: [PROTO_DIR], longs: String, enums: String, defaults: true }),
).conclave.v1;

const headers = new grpc.Metadata();
if (LOGIN) headers.set("authorization", `Basic ${Buffer.from(LOGIN).toString("base64")}`);

const bootstrap = CONCLAVE_BOOTSTRAP.split(",");
const clients = {};
const addresses = new Map(); // the broker that has last answered for a partition or a group

function connect(service, address) {
  if (!CA_FILE) return new api[service](address, grpc.credentials.createInsecure());
  // grpc-js sends the host as the TLS server name, and Node.js refuses an IP address there. The example
  // then sends another name, but still checks the certificate against the broker's address.
  const host = address.replace(/^\[|\]?:\d+$/g, "");
  const credentials = grpc.credentials.createSsl(readFileSync(CA_FILE), null, null, {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  return new api[service](address, credentials, isIP(host) ? { "grpc.ssl_target_name_override": "conclave" } : {});
}

function errorOf(status) {
  const [details] = status.metadata.get("grpc-status-details-bin");
  if (details) return api.Error.deserialize(api.StatusDetails.deserialize(details).details[0].value);
  // No broker has answered.
  const retriable = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED"].includes(grpc.status[status.code]);
  return { code: "NETWORK_EXCEPTION", message: status.message, retriable };
}

function attempt(address, path, request) {
  const [service, method] = path.split("/");
  const client = (clients[`${address} ${service}`] ??= connect(service, address));
  return new Promise((resolve) =>
    client[method](request, headers, { deadline: Date.now() + 10_000 }, (status, response) => {
      if (status) return resolve({ error: errorOf(status) });
      // These examples name only one partition or topic in a request.
      resolve((response.partitions ?? response.offsets ?? response.topics)?.[0] ?? response);
    }),
  );
}

/** Repeats a call for up to two minutes, and returns its result. Throws errors that are not `expected`. */
export async function call(target, path, request, expected = []) {
  for (const start = Date.now(); ; await sleep(100)) {
    if (!addresses.get(target)) addresses.set(target, bootstrap[Math.floor(Math.random() * bootstrap.length)]);
    const result = await attempt(addresses.get(target), path, request);
    const { error } = result;
    if (!error || error.code === "NONE") return { ...result, error: null };
    if (expected.includes(error.code)) return result;
    if (!error.retriable || Date.now() - start > 120_000) throw new Error(`${error.code}: ${error.message}`);
    addresses.set(target, error.hint?.endpoint);
  }
}
