// An application on npm's etcd3, for npm_test.go. It prints "ready", and gets a line of input when the faults are over.
// usage: node client.js busy|idle|breaker CERTIFICATE PASSWORD ENDPOINT...
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { noop } = require('cockatiel');
const { Etcd3 } = require('etcd3');

const [role, certificate, password, ...hosts] = process.argv.slice(2);
// Longer than a token lasts.
const PAUSE_MS = 8000;
const faultsAreOver = once(process.stdin, 'data');

// The library's defaults have no deadlines, so a call that a member never answers fails the test.
const connect = more =>
  new Etcd3({ hosts, credentials: { rootCertificate: readFileSync(certificate) }, auth: { username: 'root', password }, ...more });
// breaker() shows why.
const withoutCircuitBreaker = { faultHandling: { host: () => noop } };

async function retry(request) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (attempt === 300) throw error;
      console.log(`retrying: ${error.message}`);
      await sleep(200);
    }
  }
}

// Collects the values of a key. After an error it takes a new client: idle() shows why.
function follow(key, values, revision = 1) {
  const client = connect();
  const watcher = client.watch().key(key).startRevision(revision).watcher();
  watcher.on('put', pair => {
    values.push(Number(pair.value));
    revision = Number(pair.mod_revision) + 1;
  });
  watcher.on('error', error => {
    console.log(`watching anew: ${error.message}`);
    client.close();
    follow(key, values, revision);
  });
}

// Counts by compare-and-swap, with a watch and a lease beside it.
async function busy() {
  const client = connect(withoutCircuitBreaker);
  const lease = client.lease(10);
  lease.on('lost', assert.ifError);
  await lease.put('alive').value('yes');
  const written = [];
  const watched = [];
  follow('counter', watched);
  let isOver = false;
  sleep(PAUSE_MS).then(() => console.log('ready'));
  faultsAreOver.then(() => sleep(PAUSE_MS)).then(() => (isOver = true));
  for (let count = 0; !isOver; count++) {
    await retry(() => client.if('counter', 'Version', '==', count).then(client.put('counter').value(count)).commit());
    written.push(count);
    await sleep(50);
  }
  await retry(() => assert.deepEqual(watched, written));
  assert.equal(await retry(() => client.get('alive').string()), 'yes');
  assert.equal(await retry(() => client.lock('lock').do(() => client.get('counter').number())), written.at(-1));
  await retry(() => lease.revoke());
  assert.equal(await retry(() => client.get('alive').string()), null);
}

// The library draws a member for each stream.
async function watchAtLeader() {
  const client = connect();
  const watcher = client.watch().key('key').watcher();
  const [{ header }] = await once(watcher, 'connected');
  if (header.member_id === (await client.maintenance.status()).leader) return { client, watcher };
  await watcher.cancel();
  client.close();
  throw new Error('the watch is at a follower');
}

// The library logs in again only when a unary call is refused. So it resumes a watch with the expired token, and the member refuses.
// The refused watcher stays at the head of the library's queue, and the library sends no further request for a watch on that stream.
async function idle() {
  const { client, watcher } = await retry(watchAtLeader);
  const refused = once(watcher, 'error');
  await sleep(PAUSE_MS);
  console.log('ready');
  await faultsAreOver;
  assert.match((await refused)[0].message, /invalid auth token/);
  await retry(() => client.put('key').value('unary calls work').exec());
  const outcomes = [watcher.cancel(), client.watch().key('key').create(), sleep(PAUSE_MS, 'both hang')];
  assert.equal(await Promise.race(outcomes), 'both hang');
  await connect().watch().key('key').create();
}

// Three failures open the library's circuit breaker for a member. Five seconds later it lets one call try, and all others wait for
// that one. If its token has expired, the library repeats the call from within the trial, and so waits for itself.
async function breaker() {
  const client = connect({ hosts: hosts[0] });
  await client.get('key');
  console.log('ready');
  while (await client.get('key').then(() => true, () => false)) await sleep(50);
  await faultsAreOver;
  await sleep(PAUSE_MS);
  assert.equal(await Promise.race([client.get('key'), sleep(PAUSE_MS, 'it hangs')]), 'it hangs');
  await connect({ hosts: hosts[0] }).get('key');
}

({ busy, idle, breaker })[role]().then(() => {
  console.log('passed');
  process.exit(0);
});
