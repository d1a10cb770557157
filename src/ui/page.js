// The cluster page. It asks its member for the overview (src/status/overview.hpp) and shows it.
// Strings reach the document only as text nodes.
import {plot, swatch} from './plot.js';

const POLL_MS = 2000, TIMEOUT_MS = 5000, LOGIN_TIMEOUT_MS = 20000, STALE_MS = 6000;
const MINUTES = 5, POINTS = 101, TOP_POLL_MS = 6000, CERTIFICATE_DAYS_MIN = 21;
const RECENT_SAMPLES = 5, FAILURES_MIN = 10;
const BACKUP_AGE_MAX_S = 300; // The alert WhitewaterBackupTooOld uses the same limit.
// These shares of memory are caches, so it is normal for them to be full.
const CACHES = ['records', 'recent_changes'];

const $ = id => document.getElementById(id);
const main = document.querySelector('main');

let overview = null;     // The latest overview. It is null until the first response, and while a login is required.
let receivedAt = 0;
let usage = null;        // The latest report of which clients use the cluster (src/status/top.hpp), or null.
let topAskedAt = 0;
let failure = '';        // Why the latest request failed, or empty if it succeeded.
let isPaused = false;
let request = null;      // The AbortController of the request that is in flight.
let timer = 0;
const known = new Map(); // Maps a member's id to its last row and the time at which that row arrived.

// A browser may deny access to sessionStorage. The login then lasts until the page is loaded again.
let token = '';
try { token = sessionStorage.getItem('token') ?? ''; } catch { /* The token then stays only in memory. */ }
function setToken(value) {
  token = value;
  try { sessionStorage.setItem('token', value); } catch { /* The token then stays only in memory. */ }
}

// Creates an element: h('p.note', ...) returns a <p> with the class `note`. Children that are empty or false are left out.
function h(name, ...children) {
  const [tag, ...classes] = name.split('.');
  const node = document.createElement(tag);
  if (classes.some(Boolean)) node.className = classes.join(' ').trim();
  node.append(...children.flat().filter(child => child || child === 0));
  return node;
}

// Replaces only the children that have changed, so that selected text stays selected and a screen reader does not repeat it.
function fill(id, ...children) {
  const nodes = [...h('div', ...children).childNodes], old = $(id).childNodes;
  if (nodes.length !== old.length) return $(id).replaceChildren(...nodes);
  nodes.forEach((node, i) => node.isEqualNode(old[i]) || old[i].replaceWith(node));
}

function table(titles, rows) {
  const cell = (content, i) => {
    const node = h('td', h('div', content));
    node.dataset.title = titles[i];
    return node;
  };
  return h('table', h('thead', h('tr', titles.map(title => h('th', title)))), h('tbody', rows.map(row => h('tr', row.map(cell)))));
}

const number = value => value.toLocaleString('en', value < 100 ? {maximumSignificantDigits: 2} : {maximumFractionDigits: 0});
const count = (amount, one, many = `${one}s`) => `${number(amount)} ${amount === 1 ? one : many}`;
const duration = us => us < 1e3 ? `${number(us)} µs` : us < 1e6 ? `${number(us / 1e3)} ms` : `${number(us / 1e6)} s`;
const period = s => s < 120 ? `${Math.round(s)} s` : s < 7200 ? `${Math.round(s / 60)} min` : `${number(Math.round(s / 3600))} h`;
const utc = unixSeconds => `${new Date(unixSeconds * 1000).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(value || 1) / 10));
  return `${number(value / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}
// Renders the parts of a finding's text that are in backticks as code.
const withCode = text => text.split('`').map((part, i) => i % 2 ? h('code', part) : part);

const answers = member => member.role !== 'unreachable';
const lastRow = member => known.get(member.id)?.row ?? member;
const nameOf = member => lastRow(member).name || member.address;

// A partitioned leader still reports itself as the leader for a moment, so only a leader with the highest term counts.
function findLeader() {
  const term = Math.max(...overview.members.map(member => member.term));
  return overview.members.find(member => member.role === 'leader' && member.term === term);
}

// Returns the members whose latest samples have many failed requests. Successful reads must not hide that most writes fail.
function failingMembers() {
  return overview.members.filter(({stats}) => {
    const sum = name => (stats?.samples?.[name] ?? []).slice(-RECENT_SAMPLES).reduce((a, b) => a + b, 0);
    return sum('failures') > Math.max(FAILURES_MIN, sum('writes') / 2, sum('reads') / 100);
  });
}

// Returns the state, the headline and the note of the tile that shows whether the operator has to act now.
function verdict() {
  const found = severity => overview.doctor.findings.filter(finding => finding.severity === severity);
  const problems = found('problem'), urgent = found('warning').filter(finding => !finding.can_wait), failing = failingMembers();
  const brief = ({text}) => withCode(text.replace(/ \([^\s()]+:\d+\)/g, '')); // Drops addresses, which would fill the tile.
  if (problems.length) return ['problem', count(problems.length, 'problem'), brief(problems[0])];
  if (urgent.length) return ['warning', count(urgent.length, 'warning'), brief(urgent[0])];
  if (failing.length) return ['warning', 'Many calls fail', `at ${failing.map(nameOf).join(', ')}: see the clients below`];
  return ['ok', 'No problem', found('warning').length ? `${count(found('warning').length, 'warning')} that can wait` : 'doctor finds nothing'];
}

function showSummary() {
  const {voters, voters_answering: answering, failure_tolerance: tolerance, members, doctor} = overview;
  const tile = (state, text, note) => h(`p.${state}`, h('strong', text), h('span.note', note));
  const leader = findLeader(), majority = Math.floor(voters / 2) + 1;
  const reach = `${answering} of ${count(voters, 'voter')} ${answering === 1 ? 'answers' : 'answer'}, ${majority} needed`;
  const ready = members.filter(member => member.healthy).length;
  const headline = leader ? `${nameOf(leader)} leads` : voters ? 'No leader' : 'No cluster yet';
  const {standby} = overview, hasStandby = Boolean(standby?.endpoints || standby?.is_fenced);
  const standbyState = doctor.findings.find(finding => finding.about === 'standby')?.severity ?? 'ok';
  document.title = `${headline} · Whitewater`;
  fill('summary',
    tile(leader ? 'ok' : 'problem', headline, leader ? `term ${leader.term}` : 'as far as this member can see'),
    voters > 0 && (answering < majority ? tile('problem', 'No majority', reach) :
      tile(tolerance ? 'ok' : 'warning', `${tolerance ? count(tolerance, 'member') : 'No member'} may fail`, reach)),
    tile(ready === members.length ? 'ok' : ready ? 'warning' : 'problem', `${ready} of ${members.length} ready`, 'to serve clients'),
    tile(...verdict()),
    hasStandby && tile(standbyState, standby.is_fenced ? 'Fenced' : standby.promoted_revision ? 'Promoted' : 'Standby',
      standby.problem ? 'has a problem: see the findings' : standby.summary));
}

function showFacts() {
  const fact = (name, text, state = '') => h('p', h('span.note', name), h(`strong.${state}`, text));
  const all = overview.members.map(member => member.stats).filter(stats => stats?.revision);
  const newest = all.reduce((a, b) => b.revision > a.revision ? b : a, all[0]);
  // A continuous backup reports its progress only to the member that it reads from, so all members are searched.
  const verified = Math.max(0, ...all.map(stats => stats.backup_verified_unix_s)), age = Math.max(0, overview.unix_s - verified);
  const tls = overview.members.filter(answers).map(member => member.peer_tls);
  const isClosed = tls.every(state => state === 'closed');
  fill('facts',
    fact('Revision', newest ? newest.revision.toLocaleString('en') : '–'),
    fact('Keys', newest ? newest.keys.toLocaleString('en') : '–'),
    fact('Continuous backup', verified ? `verified ${period(age)} ago` : 'none has reported', verified && age > BACKUP_AGE_MAX_S ? 'warning' : ''),
    overview.has_auth ? fact('Clients', 'must log in') : fact('Clients', 'need no login', 'warning'),
    isClosed ? fact('Between members', 'TLS only') :
      fact('Between members', tls.every(state => state === 'off') ? 'plain text' : 'TLS, plain text still accepted', 'warning'));
}

const CONDITIONS = {whole: 'whole', mending: 'being mended', stuck: 'repair is stuck', disputed: 'differs from the others',
  worn: 'worn disk', left_alone: 'damaged'};

// A damaged member may fail to send its row of the member table but still send its damage report, so the reports are a separate list.
function dataOf(member) {
  const {report, earlier_version: isEarlier} = overview.damage.find(one => one.id === member.id) ?? {};
  if (!report) return isEarlier ? 'earlier version' : '–';
  const {damage, remedy, scrub, repairs_in_a_day: repairs} = report;
  // A member that serves with a damaged log file reports `whole`, with a remedy.
  const condition = report.condition === 'whole' && remedy ? 'mending' : report.condition, isWhole = condition === 'whole';
  return [h(`span.${isWhole ? 'ok' : condition === 'mending' ? 'warning' : 'problem'}`, CONDITIONS[condition] ?? condition),
    !isWhole && h('span.note', damage), !isWhole && h('span.note', remedy),
    report.store_bytes > 0 && h('span.note', `${bytes(report.copied_bytes)} of ${bytes(report.store_bytes)} copied`),
    isWhole && repairs > 0 && h('span.note', `${count(repairs, 'repair')} within a day`),
    h('span.note', scrub.ever_ended ? `scrubbed ${period(scrub.age_seconds)} ago` : 'no whole scrub yet')];
}

function showMembers() {
  const committed = findLeader()?.commit_index ?? Math.max(...overview.members.map(member => member.commit_index));
  fill('members', table(['Member', 'Role', 'State', 'Data', 'Zone', 'Node', 'Version', 'I/O', 'Lag'], overview.members.map(member => [
    [h('strong', nameOf(member)), h('span.note', member.address)],
    [h(member.role === 'leader' ? 'strong' : 'span', member.role), !answers(member) && !member.votes && h('span.note', 'has no vote')],
    [member.healthy ? h('span.ok', 'ready') : h('span.problem', member.reason),
      member.symptom && h('span.note.warning', `sick: ${member.symptom.replace('_', ' ')}`),
      member.removed_at > 0 && h('span.note', `removed at ${utc(member.removed_at)} if it stays silent`)],
    dataOf(member),
    lastRow(member).zone || '–',
    lastRow(member).node_name || '–',
    lastRow(member).version || (known.has(member.id) ? 'earlier' : '–'),
    lastRow(member).reactor || '–',
    answers(member) ? count(Math.max(0, committed - member.applied_index), 'entry', 'entries') : '–',
  ])));
}

function showFindings() {
  const item = ({severity, about, text, next_step: step}) =>
    h('li', h(`strong.${severity}`, `${severity} · ${about}: `), withCode(text), step && h('span.note', 'Next: ', withCode(step)));
  const {name, findings} = overview.doctor;
  const fine = findings.filter(finding => finding.severity === 'ok');
  fill('examined', `of doctor at ${name}`);
  fill('findings', findings.filter(finding => finding.severity !== 'ok').map(item));
  fill('fine-count', `${count(fine.length, 'check')} passed`);
  fill('fine', fine.map(item));
}

// Returns one value for each point of the plot: `read` extracts it from each member's sample, and `combine` merges the members'
// values. Members take their samples at different moments, so a reachable member's latest sample is also used for later points.
function series(members, read, combine) {
  const columns = members.map(member => {
    const {samples} = lastRow(member).stats;
    const ages = samples.age_ms.map(age => age + receivedAt - known.get(member.id).at);
    return ago => {
      const i = ages.findIndex((age, at) => age <= ago && ago <= age + samples.length_ms[at] + 1);
      if (i >= 0) return read(samples, i);
      return member.stats && ago < ages.at(-1) ? read(samples, ages.length - 1) : null;
    };
  });
  return Array.from({length: POINTS}, (_, point) => {
    const values = columns.map(at => at(MINUTES * 60000 * (1 - point / (POINTS - 1)))).filter(value => value !== null);
    return values.length ? values.reduce(combine) : null;
  });
}

function showPlot(id, title, lines, options) {
  const legend = Object.entries(lines).map(([name, values], i) =>
    h('li', swatch(i), `${name} `, h('strong', values.at(-1) === null ? '–' : options.format(values.at(-1)))));
  const width = Math.max(260, $(id).clientWidth);
  fill(id, h('figcaption', title), plot({title, lines: Object.values(lines), minutes: MINUTES, width, ...options}), h('ul.legend', legend));
}

function showLoad() {
  const choice = $('member').value;
  fill('member', new Option('all', ''), overview.members.map(member => new Option(nameOf(member), member.id)));
  if (overview.members.some(member => member.id === choice)) $('member').value = choice;
  const chosen = overview.members.filter(member => ['', member.id].includes($('member').value));
  const members = chosen.filter(member => lastRow(member).stats);
  const rate = name => series(members, (samples, i) => samples[name][i] * 1000 / samples.length_ms[i], (a, b) => a + b);
  showPlot('throughput', 'Calls a second', {writes: rate('writes'), reads: rate('reads'), other: rate('others'), failed: rate('failures')},
    {format: number});
  const stages = Object.keys(overview.members.find(member => member.id === overview.id).stats.samples.stages);
  const percentile = $('percentile').value;
  const latency = of => series(members, (samples, i) => of(samples)?.[percentile][i] || null, (a, b) => Math.max(a, b));
  const lines = {total: latency(samples => samples.total)};
  for (const stage of stages) lines[stage] = latency(samples => samples.stages[stage]);
  showPlot('latency', `Latency of a write, in total and by stage${chosen.length > 1 ? ', at the slowest member' : ''}`, lines,
    {format: duration, isLogarithmic: true});
  const silent = chosen.filter(member => !member.stats).map(nameOf);
  fill('unplotted', silent.length > 0 && `No current figures of ${silent.join(', ')}.`);
}

// A usage bar is drawn only for a value that has a limit.
function gauge(name, used, limit, {format = bytes, isPart = false} = {}) {
  const hasLimit = limit > 0 && limit < 2 ** 60, share = hasLimit ? used / limit : 0;
  const state = CACHES.includes(name) || share < 0.8 ? '' : share < 0.95 ? 'warning' : 'problem';
  const filled = h('span');
  filled.style.width = `${Math.min(100, 100 * share).toFixed(1)}%`;
  return h(`div.gauge.${isPart ? 'part' : ''}.${state}`, h('span', name.replace('_', ' ')), hasLimit ? h('span.bar', filled) : h('span'),
    h('span', hasLimit ? `${format(used)} of ${format(limit)}` : format(used)));
}

function certificate(audience, expires, without) {
  if (!expires) return h('p.note', without);
  const days = Math.floor((expires - overview.unix_s) / 86400);
  return h(`p.${days < 0 ? 'problem' : days < CERTIFICATE_DAYS_MIN ? 'warning' : 'note'}`,
    `Certificate for ${audience}: ${days < 0 ? `expired at ${utc(expires)}` : `${count(days, 'day')} left`}`);
}

function showResources() {
  fill('resources', overview.members.map(member => {
    const {stats} = member;
    return h('div', h('h3', nameOf(member)), !stats ? h('p.note', answers(member) ? 'tells no figures' : 'does not answer') : [
      gauge('memory', stats.resident_bytes, stats.memory_bytes),
      stats.has_memory_limit === false && h('p.note.part', 'No limit is set: the shares divide the whole machine'),
      ...stats.shares.map(share => gauge(share.name, share.used_bytes, share.limit_bytes, {isPart: true})),
      gauge('volume', stats.volume_bytes - stats.volume_free_bytes, stats.volume_bytes),
      gauge('store', stats.store_bytes, stats.quota_bytes, {isPart: true}),
      gauge('log segments', stats.log_segments, stats.log_segments_max, {format: number, isPart: true}),
      certificate('clients', stats.certificate_expires_unix_s, 'Clients: plain text, no certificate'),
      certificate('members', stats.peer_certificate_expires_unix_s,
        member.peer_tls === 'off' ? 'Members: plain text' : 'Members: TLS by their shared secret'),
    ]);
  }));
}

const perSecond = perMinute => perMinute === undefined ? '?' : number(perMinute / 60);
const bytesPerSecond = perMinute => perMinute === undefined ? '?' : `${perMinute < 0 ? '-' : ''}${bytes(Math.ceil(Math.abs(perMinute) / 60))}`;

function showClients() {
  if (!usage) return fill('clients', h('p.note', 'This member has not told them.'));
  const from = ({address, port}) => !address ? 'a local process' : !port ? address : `${address.includes(':') ? `[${address}]` : address}:${port}`;
  const rows = usage.clients.map(client => [[client.name && h('strong', client.name), h(client.name ? 'span.note' : 'span', from(client))],
    client.members.join(', '), number(client.connections),
    ...[client.writes_per_minute, client.reads_per_minute, client.other_calls_per_minute, client.refusals_per_minute].map(perSecond),
    bytesPerSecond(client.received_bytes_per_minute), bytesPerSecond(client.sent_bytes_per_minute), number(client.watches)]);
  fill('clients', rows.length ? table(['Client', 'At', 'Connections', 'Writes', 'Reads', 'Other', 'Refused', 'In', 'Out', 'Watches'], rows) :
    h('p', 'No calls lately.'), usage.missing.map(({member, reason}) => h('p.note', `Without those of ${member}, which ${reason}.`)));
}

function showSlowRequests() {
  if (!usage) return fill('slow-requests', h('p.note', 'This member has not told them.'));
  const time = us => `${number(us / 1000)} ms`;
  const rows = (usage.slow_requests ?? []).map(request => [
    [h('strong', request.method.split('/').pop()), request.key && h('code', request.key), request.outcome !== 'OK' && h('span.note', request.outcome)],
    time(request.total_us), request.stages.filter(({us}) => us * 20 >= request.total_us).map(({stage, us}) => `${stage} ${time(us)}`).join(', '),
    `${number(Math.round(request.age_ms / 1000))} s ago`, request.client || request.address || 'a local process', request.member,
    bytes(request.request_bytes), bytes(request.answer_bytes)]);
  fill('slow-requests', rows.length ? table(['Request', 'Took', 'Longest stages', 'When', 'Client', 'At', 'In', 'Out'], rows) : h('p', 'None.'));
}

function showPrefixes() {
  if (usage?.obstacle) return fill('prefixes', h('p.note', 'Open this page at another member to see them: ', withCode(usage.obstacle)));
  if (!usage?.prefixes) return fill('prefixes', h('p.note', 'The names of keys are shown to root, by a member that has caught up and serves the JSON API.'));
  const {largest, growing, busiest, quotas} = usage.prefixes;
  const ranking = (title, rows) => rows.length > 0 && table([title, 'Keys', 'Bytes', 'With history', 'New keys', 'New bytes', 'Writes', 'Tried', 'Reads', 'Traffic'],
    rows.map(row => [h('code', row.prefix || '(all keys)'), number(row.keys), bytes(row.bytes), bytes(row.stored_bytes), perSecond(row.new_keys_per_minute),
      bytesPerSecond(row.new_bytes_per_minute), perSecond(row.writes_per_minute), perSecond(row.tried_writes_per_minute),
      perSecond(row.reads_per_minute), bytesPerSecond(row.bytes_per_minute)]));
  const limits = quotas.map(quota => [[h('code', quota.prefix), quota.warn_only && h('span.note', 'only warns')],
    gauge('keys', quota.keys, quota.keys_max, {format: number}), gauge('bytes', quota.bytes, quota.bytes_max), number(quota.refusals)]);
  fill('prefixes', largest.length === 0 && h('p', 'No keys.'), ranking('Largest', largest), ranking('Fastest-growing', growing), ranking('Busiest', busiest),
    limits.length > 0 && table(['Quota', 'Keys', 'Bytes', 'Refused writes'], limits));
}

function showHistory() {
  const rows = overview.membership.map(event => {
    const member = overview.members.find(one => one.id === event.id);
    return [utc(event.time), [event.kind, h('span.note', event.reason)], member ? nameOf(member) : event.name];
  });
  fill('history', rows.length ? table(['When', 'What', 'Member'], rows.reverse()) : h('p', 'Nothing yet.'));
}

function showAge() {
  const age = Date.now() - receivedAt;
  const isStale = overview !== null && (isPaused || failure !== '' || age > STALE_MS);
  const cause = isPaused ? 'Updates are paused.' : failure ? `${failure} Trying again. The other members have this page too.` : 'Waiting for the member.';
  main.classList.toggle('stale', isStale);
  $('loading').hidden = overview !== null || failure !== '' || !$('login').hidden;
  $('stale').hidden = !isStale && !failure;
  fill('stale', isStale && `Out of date: this is the state of ${utc(overview.unix_s)}. `, cause);
  fill('source', overview && `as ${overview.doctor.name} saw it ${period(age / 1000)} ago`);
  if (isStale) document.title = 'Out of date · Whitewater';
}

function show() {
  main.hidden = $('pause').hidden = false;
  $('login').hidden = true;
  $('logout').hidden = !token;
  for (const section of [showSummary, showFacts, showMembers, showFindings, showLoad, showResources, showClients, showSlowRequests, showPrefixes, showHistory]) {
    // A member of another version may send data that one section cannot render. The other sections are still shown.
    try { section(); } catch (error) { console.error(error); }
  }
}

function take(answer) {
  overview = answer;
  receivedAt = Date.now();
  for (const id of known.keys()) if (!overview.members.some(member => member.id === id)) known.delete(id);
  for (const member of overview.members.filter(answers)) known.set(member.id, {row: member, at: receivedAt});
  show();
}

function stop() {
  clearTimeout(timer);
  request?.abort();
  request = null;
}

function askForLogin(reason) {
  stop();
  setToken('');
  overview = usage = null;
  topAskedAt = 0;
  failure = '';
  known.clear();
  for (const node of document.querySelectorAll('[data-filled]')) node.replaceChildren();
  main.hidden = $('pause').hidden = $('logout').hidden = true;
  document.title = 'Log in · Whitewater';
  $('login').hidden = false;
  $('plain').hidden = isSecureContext;
  fill('refusal', reason);
  $('login').elements.user.focus();
  showAge();
}

// The server scans all keys for the `top` report, so the page requests it less often than the overview and does not wait for it.
async function pollTop() {
  if (Date.now() - topAskedAt < TOP_POLL_MS) return;
  const askedAt = topAskedAt = Date.now();
  let report = null;
  try {
    const answer = await fetch('whitewater/top?rows=8', {headers: token ? {Authorization: token} : {}, signal: AbortSignal.timeout(TIMEOUT_MS)});
    if (answer.ok) report = await answer.json();
  } catch { /* The sections show that the report is missing. */ }
  if (askedAt !== topAskedAt) return;
  usage = report;
  show();
}

async function poll() {
  stop();
  if (isPaused || document.hidden) return;
  const own = request = new AbortController();
  timer = setTimeout(() => own.abort(), TIMEOUT_MS);
  let answer = null, body = null;
  try {
    answer = await fetch('whitewater/overview', {headers: token ? {Authorization: token} : {}, signal: own.signal});
    body = await answer.json();
  } catch { /* The code below reports the missing response or body. */ }
  if (request !== own) return;
  clearTimeout(timer);
  if (answer?.status === 401) return askForLogin(token && 'The login has ended. Log in again.');
  timer = setTimeout(poll, POLL_MS);
  if (answer?.ok && body?.members) {
    failure = '';
    take(body);
    pollTop();
  } else {
    failure = `${location.host} ${answer && !answer.ok ? `answers: ${body?.message ?? answer.status}` : 'does not answer'}.`;
  }
  showAge();
}

function setPaused(value) {
  isPaused = value;
  fill('pause', isPaused ? 'Resume' : 'Pause');
  showAge();
  poll();
}

async function logIn(event) {
  event.preventDefault();
  const {user, password} = $('login').elements;
  try {
    const body = JSON.stringify({name: user.value, password: password.value});
    const answer = await (await fetch('whitewater/login', {method: 'POST', body, signal: AbortSignal.timeout(LOGIN_TIMEOUT_MS)})).json();
    if (!answer.token) return fill('refusal', withCode(answer.reason ?? answer.message));
    setToken(answer.token);
  } catch {
    return fill('refusal', `${location.host} does not answer. Try again, or open this page at another member.`);
  }
  $('login').reset();
  setPaused(false);
}

$('login').addEventListener('submit', logIn);
$('logout').addEventListener('click', () => askForLogin(''));
$('pause').addEventListener('click', () => setPaused(!isPaused));
for (const id of ['member', 'percentile']) $(id).addEventListener('change', showLoad);
addEventListener('resize', () => overview && showLoad());
// The page stops polling while its tab is hidden.
document.addEventListener('visibilitychange', () => $('login').hidden && poll());
setInterval(showAge, 1000);
showAge();
poll();
