// Is everything flowing?
import { Console, useRows } from './api.js';
import { Chart } from './chart.js';
import { React, h, ui } from './lib.js';
import { age, errorText, link, loaded, number, stateLabel, utc } from './parts.js';

/** @import {Answer, Row} from './api.js' */

const HEALTH = ['needs repair', 'delayed', 'ok'];

/** @type {(facts: Row[]) => string} */
const worst = (facts) => HEALTH.find((health) => facts.some((fact) => fact.health === health)) ?? 'ok';

/** @param {Row} fact */
function words({ step, name, state, count, since }) {
  if (state.startsWith('last run')) {
    return { what: state === 'last run' ? 'new in the last run' : 'new in the last run, which failed', when: `${age(since)} ago` };
  }
  if (count === null) {
    return { what: `consume is ${state}`, when: since ? `last seen ${age(since)} ago` : 'never seen in this database' };
  }
  return { what: step === 'Pub/Sub' ? `${count >= 1000 ? 'or more ' : ''}on their way to ${name}` : state, when: `oldest ${age(since)}` };
}

/** @param {Row} fact */
function factItem(fact) {
  const { what, when } = words(fact);
  const target = fact.state === 'rejected' ? { run: 'produce-rejects' } : { run: 'produce-runs' };
  return h('li', { key: fact.name + fact.state, 'data-health': fact.health },
    fact.count !== null && h('strong', null, number(fact.count), ' '),
    fact.step === 'BigQuery' ? link('operations', target, what) : /dead|failing|held back/.test(fact.state) ? link('failures', {}, what) : what,
    h('small', { title: fact.since && utc(fact.since) }, when),
    fact.error && errorText(fact.error));
}

/** @type {(title: string, subtitle: string, facts: Row[], idle: string) => React.ReactNode} */
function stepCard(title, subtitle, facts, idle) {
  const health = worst(facts);
  const shown = facts.filter((fact) => fact.state !== 'running');
  return h(ui.Card, { key: title, isCompact: true, 'data-health': health },
    h(ui.CardHeader, { actions: { actions: facts.length > 0 && health !== 'ok' && stateLabel(health), hasNoOffset: true } },
      h(ui.CardTitle, { component: 'h2' }, title), h('small', null, subtitle)),
    h(ui.CardBody, null, shown.length ? h('ul', null, shown.map(factItem)) : h('p', { className: 'twinbox-subtle' }, idle)));
}

/** @param {Row[]} facts */
function verdict(facts) {
  const health = worst(facts);
  const trouble = facts.filter((fact) => fact.health !== 'ok').sort((a, b) => HEALTH.indexOf(a.health) - HEALTH.indexOf(b.health));
  /** @param {Row} fact */
  const place = (fact) => (fact.step === 'inbox' ? fact.name : fact.step);
  /** @param {Row} fact */
  const text = ({ state, count }) => (state === 'last run' ? 'no run for an hour' : count && state !== 'last run failed' ? `${number(count)} ${state}` : state);
  const summary = [...new Set(trouble.map(place))]
    .map((name) => `${name}: ${trouble.filter((fact) => place(fact) === name).map(text).join(', ')}.`).join(' ');
  return health === 'ok'
    ? h(ui.Alert, { variant: 'success', isInline: true, title: 'Everything is flowing' })
    : h(ui.Alert, {
      variant: health === 'delayed' ? 'warning' : 'danger',
      isInline: true,
      title: health === 'delayed' ? 'Events are delayed' : 'Something needs repair',
      actionLinks: trouble.some((fact) => /dead|failing/.test(fact.state)) && link('failures', {}, 'Show the failures'),
    }, summary);
}

/** @param {{overview: Answer}} props */
export function Overview({ overview }) {
  const [{ topic }] = React.useContext(Console).processes;
  const perMinute = useRows('per-minute', {}, 10);
  return loaded(overview, ({ rows }) => {
    /** @param {string} step */
    const at = (step) => rows.filter((fact) => fact.step === step);
    /** @param {string} step */
    const names = (step) => [...new Set(at(step).map((fact) => fact.name))];
    return h(React.Fragment, null,
      !overview.problem && verdict(rows),
      h('div', { className: `twinbox-flow ${names('inbox').length > 1 ? 'twinbox-several' : ''}` },
        h('section', null, at('BigQuery').length
          ? stepCard('BigQuery', names('BigQuery').join(', '), at('BigQuery'), '')
          : stepCard('Services', 'outbox_put', [], 'Events come from their transactions')),
        h('section', null, stepCard('Outbox', 'dispatch', at('outbox'), 'Nothing waits')),
        h('section', null, stepCard('Pub/Sub', topic, at('Pub/Sub'), 'Nothing is known to wait')),
        h('section', null, names('inbox').length
          ? names('inbox').map((name) => stepCard(name, 'consumer', at('inbox').filter((fact) => fact.name === name), 'Running, and nothing waits'))
          : stepCard('Consumers', 'inbox', [], 'None in this database')),
        h(ui.Card, { isCompact: true },
          h(ui.CardTitle, { component: 'h2' }, 'Events per minute'),
          h(ui.CardBody, null, loaded(overview.problem ? { result: perMinute.result } : perMinute, (result) => h(Chart, { rows: result.rows }))))));
  });
}
