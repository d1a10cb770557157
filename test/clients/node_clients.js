// The Node clients of ./dev clients-test, on npm's etcd3 at its defaults. The file table.py describes the plan that this program reads and
// the report that it prints.
"use strict";
const readline = require("readline");
const { Etcd3 } = require("etcd3");

const sleep = (seconds) => new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
const sleepUntil = (seconds) => sleep(seconds - Date.now() / 1000);

async function watch(etcd, key, outcome) {
  const watcher = await etcd.watch().key(key).create();
  outcome.watch = "silent";
  watcher.on("put", () => (outcome.watch = "ok"));
  watcher.on("error", (error) => {
    if (outcome.watch !== "ok") outcome.watch = `ended: ${error.message}`;
  });
}

async function hold(etcd, client, outcome) {
  const lease = etcd.lease(client.ttl);
  outcome.lock = "ok";
  lease.on("lost", (error) => (outcome.lock = `lost: ${error.message}`));
  await lease.put(`lock/${client.name}`).value("held");
}

function perform(etcd, client, call) {
  const request = call.kind === "put" ? etcd.put(`data/${client.name}`).value("v".repeat(call.bytes)) : etcd.get("constant");
  const answer = request.options({ deadline: Date.now() + 1000 * client.deadline }).exec();
  return answer.then(() => "ok", (error) => error.message);
}

async function start(plan, client) {
  // Channels with equal options share one connection in a process, so each client gets a user agent of its own.
  const etcd = new Etcd3({ hosts: client.endpoints, grpcOptions: { "grpc.primary_user_agent": client.name } });
  const outcome = { calls: [], watch: "", lock: "" };
  if (client.ttl) await hold(etcd, client, outcome);
  if (client.watches) await watch(etcd, plan.watch_key, outcome);
  return { client, etcd, outcome };
}

function schedule(plan, { client, etcd, outcome }) {
  for (const [second, call] of client.deadline ? plan.calls.entries() : []) {
    outcome.calls.push("no answer");
    sleepUntil(plan.begin + client.offset + second).then(async () => (outcome.calls[second] = await perform(etcd, client, call)));
  }
}

async function main() {
  console.log("loaded");
  const lines = readline.createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  const plan = JSON.parse((await lines.next()).value);
  const started = await Promise.all(plan.clients.map((client) => start(plan, client)));
  console.log("ready");
  Object.assign(plan, JSON.parse((await lines.next()).value));
  for (const one of started) schedule(plan, one);
  await sleepUntil(plan.end);
  const report = Object.fromEntries(started.map(({ client, outcome }) => [client.name, outcome]));
  process.stdout.write(JSON.stringify(report) + "\n", () => process.exit(0));
}

main();
