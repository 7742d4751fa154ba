// The Overview view, which shows the health and backlog of each step from the source to the consumers.
import { Advice } from './advice.js';
import { Console, useRows } from './api.js';
import { Chart } from './chart.js';
import { Diagrams } from './diagrams.js';
import { ChangedRows, Ledgers } from './ledger.js';
import { React, h, ui } from './lib.js';
import { age, errorText, link, loaded, number, plural, stateLabel, utc } from './parts.js';
import { PauseButton } from './pause.js';
import { RequestButton } from './request.js';

/** @import {Answer, Row} from './api.js' */

const HEALTH = ['needs repair', 'delayed', 'ok'];

/** @type {Record<string, string>} */
const LISTS = { rejected: 'produce-rejects', changed: 'changed-rows', scheduled: 'outbox-scheduled', 'scheduled and due': 'outbox-scheduled' };

/** @type {Record<string, string>} */
const TROUBLE = {
  'last run': 'no run for an hour',
  'last run failed': 'last run failed',
  'next run': 'a scheduled run is overdue',
  different: 'different from its source',
  overdue: 'not confirmed for two nights',
  failed: 'reconcile failed',
  'nothing compared': 'reconcile found nothing to compare',
};

/** @type {Record<string, string[]>} */
const ROUTES = { produce: ['produce'], dispatch: ['publish'], consume: ['handle', 'call'] };

/** @param {string} state is `held` if a project has replaced the operation overview with its own copy */
const isOnHold = (state) => state === 'on hold' || state === 'held';

/** @type {(facts: Row[]) => string} */
export const worst = (facts) => HEALTH.find((health) => facts.some((fact) => fact.health === health)) ?? 'ok';

/** @param {Row} fact */
function words({ step, name, state, count, since, detail }) {
  if (state === 'paused') {
    return { what: `Paused by ${detail}`, when: `${age(since)} ago` };
  }
  if (state === 'stopped') {
    return { what: `Stopped: ${detail}`, when: `${age(since)} ago` };
  }
  if (state === 'rejected' && detail) {
    return { what: state, when: detail };
  }
  if (isOnHold(state)) {
    return { what: 'On hold', when: `for ${age(since)}` };
  }
  if (state.startsWith('last run')) {
    return { what: state === 'last run' ? 'new in the last run' : 'new in the last run, which failed', when: `${age(since)} ago` };
  }
  if (state === 'next run') {
    return { what: state, when: since ? `due at ${utc(since)}` : 'on demand' };
  }
  if (state === 'changed') {
    return { what: 'changed, not emitted', when: `last seen ${age(since)} ago` };
  }
  if (state === 'scheduled') {
    return { what: state, when: `the next at ${utc(since)}` };
  }
  if (state === 'last accepted') {
    return since ? { what: state, when: `${age(since)} ago` } : { what: 'none accepted yet' };
  }
  if (state === 'refused') {
    return { what: 'refused so far', when: `${detail}; the last ${age(since)} ago` };
  }
  if (state === 'all refused' || state === 'signed but unusable') {
    return { what: state, when: since && `for ${age(since)}` };
  }
  if (count === null) {
    return { what: `${step === 'BigQuery' ? name : step === 'webhooks' ? 'receive' : 'consume'} is ${state}`, when: since ? `last seen ${age(since)} ago` : 'never seen in this database' };
  }
  return { what: step === 'Pub/Sub' ? `${count >= 1000 ? 'or more ' : ''}not received by ${name}` : state.startsWith('dead ') && count > 1 ? `${state}s` : state, when: `oldest ${age(since)}` };
}

/** @param {Row} fact */
function factItem(fact) {
  const { what, when } = words(fact);
  const run = LISTS[fact.state] ?? (fact.state.startsWith('last run') && 'produce-runs');
  return h('li', { key: fact.name + fact.state, 'data-health': fact.health },
    fact.count !== null && h('strong', null, number(fact.count), ' '),
    run ? link('operations', { run }, what) : /dead|failing|held back/.test(fact.state) ? link('failures', {}, what) : what,
    h('small', { title: fact.since && utc(fact.since) }, when),
    fact.error && fact.state !== 'changed' && !isOnHold(fact.state) && errorText(fact.error));
}

/** @type {(title: string, subtitle: string, facts: Row[], idle: string, pausable?: {part: string, name: string}, buttons?: React.ReactNode) => React.ReactNode} */
function stepCard(title, subtitle, facts, idle, pausable, buttons) {
  const health = worst(facts);
  const paused = facts.some((fact) => fact.state === 'paused');
  const shown = facts.filter((fact) => fact.state !== 'running');
  // Until the first "because", the text says how the handler runs.
  const [, runs, why] = /^(The handler .*?), (because .*)/s.exec(facts.find((fact) => fact.state === 'running')?.detail ?? '') ?? [];
  return h(ui.Card, { key: title, isCompact: true, 'data-health': health },
    h(ui.CardHeader, { actions: { actions: facts.length > 0 && health !== 'ok' && stateLabel(health, paused && health === 'delayed' ? 'paused' : health), hasNoOffset: true } },
      h(ui.CardTitle, { component: 'h2' }, title), h('small', null, subtitle)),
    h(ui.CardBody, null, shown.length ? h('ul', null, shown.map(factItem)) : h('p', { className: 'twinbox-subtle' }, idle),
      runs && h('details', { className: 'twinbox-subtle' }, h('summary', null, runs), why)),
    pausable && h(ui.CardFooter, null, h('div', { className: 'twinbox-row' }, h(PauseButton, { ...pausable, paused }), buttons),
      h(Diagrams, { endpoints: ROUTES[pausable.part], consumer: pausable.part === 'consume' ? pausable.name : undefined })));
}

/** @param {Row[]} facts */
function summary(facts) {
  const trouble = facts.filter((fact) => fact.health !== 'ok').sort((a, b) => HEALTH.indexOf(a.health) - HEALTH.indexOf(b.health));
  /** @param {Row} fact */
  const place = (fact) => (fact.step === 'inbox' || fact.step === 'reconcile' ? fact.name : fact.step);
  /** @param {Row} fact */
  const text = ({ step, state, count, health }) => (state === 'failed' && health === 'needs repair' ? 'events need repair' : TROUBLE[state])
    ?? (state === 'changed' ? `${plural(count, 'changed row')} not emitted` : state.startsWith('dead ') ? plural(count, state) : count ? `${number(count)} ${step === 'Pub/Sub' && count >= 1000 ? 'or more ' : ''}${state}` : state);
  return [...new Set(trouble.map(place))]
    .map((name) => `${name}: ${trouble.filter((fact) => place(fact) === name).map(text).join(', ')}.`).join(' ');
}

/** @param {Row[]} facts */
function headline(facts) {
  const trouble = facts.filter((fact) => fact.health !== 'ok');
  const pairs = facts.filter((fact) => fact.step === 'reconcile' && fact.state !== 'no faults');
  if (trouble.length === 0) {
    return `Everything is flowing${pairs.length > 0 && pairs.every((fact) => fact.state === 'balanced') ? ', and the ledger balances' : ''}`;
  }
  if (worst(trouble) === 'needs repair') {
    return pairs.some((fact) => fact.state === 'different') ? 'The ledger is different from its source' : 'Something needs repair';
  }
  return trouble.every((fact) => fact.step === 'reconcile') ? 'Events are flowing, but the ledger has no final result'
    : trouble.some((fact) => fact.state === 'paused') ? 'Something is paused'
      : trouble.some((fact) => /^(stopped|not running)$/.test(fact.state)) ? 'Something is not running' : 'Events are delayed';
}

/** @param {string} topic */
const label = (topic) => (topic ? `Topic ${topic}` : 'Without a topic');

/**
 * Renders the banner that summarises the health of all topics in the database.
 * @param {Row[]} facts the overview rows of the selected topic
 * @param {Answer} others
 * @param {string[]} served the topics that this console can show
 */
function verdict(facts, others, served) {
  const hold = facts.find((fact) => isOnHold(fact.state));
  if (hold) {
    return h(ui.Alert, { variant: 'danger', isInline: true, title: 'The database is on hold, so no event is published or applied' }, `${hold.error}. ${hold.detail}.`);
  }
  const rest = others.problem ? undefined : others.result?.rows;
  if (!rest && worst(facts) === 'ok') {
    return h(ui.Alert, { variant: 'info', isInline: true, title: 'This topic is flowing, but the state of the others is not known yet' }, others.problem?.text);
  }
  const all = [...facts, ...(rest ?? []).flatMap((other) => other.facts)];
  const health = worst(all);
  const stuck = (rest ?? []).filter((other) => worst(other.facts) !== 'ok');
  const where = worst(facts) === health ? '' : ` in ${stuck.filter((other) => worst(other.facts) === health).map((other) => other.topic || 'a consumer without a topic').join(', ')}`;
  return h(ui.Alert, {
    variant: health === 'ok' ? 'success' : health === 'delayed' ? 'warning' : 'danger',
    isInline: true,
    title: `${headline(all)}${where}`,
    actionLinks: facts.some((fact) => /dead|failing/.test(fact.state)) && link('failures', {}, 'Show the failures'),
  }, health !== 'ok' && h(React.Fragment, null, summary(facts), stuck.map(({ topic, facts: its }) => h('p', { key: topic },
    served.includes(topic) ? link('overview', { topic }, label(topic)) : label(topic), ` — ${summary(its)}`)), h(Advice, { facts: all, own: facts })));
}

/** @param {{overview: Answer, others: Answer, topics: string[]}} props */
export function Overview({ overview, others, topics }) {
  const [{ topic }] = React.useContext(Console).processes;
  const perMinute = useRows('per-minute', {}, 10);
  return loaded(overview, ({ rows }) => {
    /** @param {string} step */
    const at = (step) => rows.filter((fact) => fact.step === step);
    /** @param {string} step */
    const names = (step) => [...new Set(at(step).map((fact) => fact.name))];
    const sources = new Set(at('BigQuery').filter((fact) => !/^(paused|stopped)$/.test(fact.state)).map((fact) => fact.name));
    return h(React.Fragment, null,
      !overview.problem && verdict(rows, others, topics),
      h('div', { className: `twinbox-flow ${names('inbox').length > 1 ? 'twinbox-several' : ''}` },
        h('section', null, at('webhooks').length > 0 && stepCard('Webhooks', names('webhooks').join(), at('webhooks'), ''), at('BigQuery').length
          ? stepCard('BigQuery', [...sources].join(', '), at('BigQuery'), '', { part: 'produce', name: topic }, [...sources].map((source) =>
            h(RequestButton, { key: source, job: 'produce', name: `${topic}/${source}`, label: sources.size > 1 ? `Run ${source} now` : 'Run now' })))
          : !at('webhooks').length && stepCard('Services', 'outbox_put', [], 'Events come from their transactions')),
        h('section', null, stepCard('Outbox', 'dispatch', at('outbox'), 'No backlog', { part: 'dispatch', name: topic })),
        h('section', null, stepCard('Pub/Sub', topic, at('Pub/Sub'), 'No known backlog')),
        h('section', null, names('inbox').length
          ? names('inbox').map((name) => stepCard(name, 'consumer', at('inbox').filter((fact) => fact.name === name), 'Running, no backlog', { part: 'consume', name }))
          : stepCard('Consumers', 'inbox', [], 'None in this database')),
        h('div', { className: 'twinbox-stack' },
          topic && (sources.size > 0 || names('inbox').length > 0) && h(RequestButton, { job: 'reconcile', name: topic, label: 'Reconcile now' }),
          !overview.problem && at('reconcile').length > 0 && h(Ledgers, { facts: at('reconcile') }),
          rows.some((fact) => fact.state === 'changed') && h(ChangedRows),
          h(ui.Card, { isCompact: true },
            h(ui.CardTitle, { component: 'h2' }, 'Events per minute'),
            h(ui.CardBody, null, loaded(overview.problem ? { result: perMinute.result } : perMinute, (result) => h(Chart, { rows: result.rows })))))));
  });
}
