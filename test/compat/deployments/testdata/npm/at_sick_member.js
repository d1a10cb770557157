// npm's etcd3 keeps a watch and a lease, and makes calls. Any failure ends it. usage: node at_sick_member.js HOST:PORT SECONDS
const {once} = require('events');
const {Etcd3} = require('etcd3');

function fail(error) {
  console.log(error);
  process.exit(1);
}

async function main(hosts, seconds) {
  const client = new Etcd3({hosts});
  const lease = client.lease(8).on('lost', fail).on('keepaliveFailed', fail);
  await lease.grant();
  const watcher = (await client.watch().key('sick').create()).on('disconnected', fail);
  console.log('ready');
  for (const end = Date.now() + 1000 * seconds; Date.now() < end;) {
    await Promise.all([once(watcher, 'put'), client.put('sick').value('value').exec()]);
    await new Promise(resolve => setTimeout(resolve, 20));
  }
  process.exit(0);
}

main(...process.argv.slice(2)).catch(fail);
