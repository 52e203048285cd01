// Runs oidc-provider. Each line on stdin has new settings as JSON, and gets the answer "ready".
const { generateKeyPairSync } = require("node:crypto");
const http = require("node:http");
const readline = require("node:readline");

const [issuer, redirectUri, secret] = process.argv.slice(2);
const keys = {};

function keyOf(kid) {
  keys[kid] ??= generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
  return { ...keys[kid], kid };
}

const configuration = ({ key, groups, seconds }) => ({
  clients: [{ client_id: "console", client_secret: secret, redirect_uris: [redirectUri] }],
  jwks: { keys: [keyOf(key)] },
  pkce: { required: () => true },
  ttl: { AccessToken: seconds },
  extraTokenClaims: () => ({ groups }),
  features: {
    resourceIndicators: {
      getResourceServerInfo: () => ({ scope: "cluster", audience: "conclave", accessTokenFormat: "jwt" }),
    },
  },
});

async function main() {
  console.info = console.error;
  const { default: Provider } = await import(require.resolve("oidc-provider"));
  let handle = (request) => request.destroy();
  const { hostname, port } = new URL(issuer);
  await new Promise((done) => http.createServer((...call) => handle(...call)).listen(port, hostname, done));
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const settings = JSON.parse(line);
    handle = settings.down ? (request) => request.destroy() : new Provider(issuer, configuration(settings)).callback();
    console.log("ready");
  }
}

main();
