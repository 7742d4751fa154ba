// The overview's cards that show whether each ledger balances, and which changed rows were not emitted.
import { figures, scope, terms } from './amounts.js';
import { useRows } from './api.js';
import { React, h, ui } from './lib.js';
import { ago, errorText, eventLink, link, loaded, number, plural, stateLabel } from './parts.js';

/** @import {Row} from './api.js' */

const SHOWN = 5;

/** @type {Record<string, string>} */
const TITLES = {
  balanced: 'is balanced',
  different: 'is different from its source',
  accepted: 'has a difference that was accepted',
  overdue: 'has not balanced for two nights',
  'not compared yet': 'has not been compared yet',
};

/** @type {Record<string, string>} */
const EVENT_TITLES = { balanced: 'has rows that wait for its next run', accepted: 'has a fault that was accepted', overdue: 'has not been confirmed for two nights' };

/** @param {Row} pair */
const result = ({ report, state, consumer, name, balanced_at: balanced }) => h(React.Fragment, null,
  terms([['Compared', ago(report.checked_at)], ...scope(report), ['Last balanced', report.result !== 'balanced' && (ago(balanced) ?? 'never')]]),
  figures(report, SHOWN),
  state === 'different' && h('p', { className: 'twinbox-subtle' },
    h('code', null, 'reconcile FOLDER --csv=FILE'), ' lists the differences that are safe to correct by hand. Correct no others: a missing event may still be applied, and would then count twice. This warning ends when a nightly or requested run balances, or if you ',
    link('operations', { run: 'reconcile-accept', consumer, name }, 'accept them'), '.'));

/** @param {Row} pair */
function whyNone({ state, later_at: at, later_result: outcome, later_reason: reason, later_number: later, unconfirmed_since: nightly }) {
  if (at) return h(React.Fragment, null, link('report', { number: later }, 'The last run'), ', ', ago(at), `, had no final result (${outcome}).`, reason && errorText(reason));
  if (state === 'overdue') return 'No nightly run has confirmed this for two nights.';
  return state === 'not compared yet' && (nightly ? 'The first nightly run is still to come.' : 'Run the command reconcile to compare its amounts.');
}

/** @type {(pair: Row, fact?: Row) => string} */
function title({ name, state }, fact) {
  if (!name && state === 'failed' && fact?.health === 'needs repair') return 'has events that need repair';
  return (!name && EVENT_TITLES[state]) || (TITLES[state] ?? 'has no final result');
}

/** @param {{facts: Row[]}} props `facts` are the rows of the overview query whose step is `reconcile` */
export function Ledgers({ facts }) {
  // A row without a name is about a folder's events. Show it only if there is something to say.
  return loaded(useRows('reconcile-status'), ({ rows }) => rows.filter((pair) => pair.name || !/^(balanced|not compared yet)$/.test(pair.state) || /^\d+ unread/.test(pair.reason)).map((pair) => {
    const name = [pair.consumer, pair.name].filter(Boolean).join('/');
    const fact = facts.find((one) => one.name === name);
    const note = (!pair.name && (fact?.error ?? fact?.detail)) || whyNone(pair);
    const actions = h(React.Fragment, null, pair.report && link('report', { number: pair.report.number }, 'Report'),
      link('operations', { run: 'reconcile-results' }, 'All results'), stateLabel(pair.name ? pair.state : fact?.health ?? 'ok'));
    return h(ui.Card, { key: name, isCompact: true, className: 'twinbox-card', 'data-health': fact?.health ?? 'ok' },
      h(ui.CardHeader, { actions: { actions, hasNoOffset: true } },
        h(ui.CardTitle, { component: 'h2' }, `${name} ${title(pair, fact)}`),
        h('small', null, pair.unconfirmed_since || !pair.name ? 'Compared every night' : 'Compared on demand')),
      h(ui.CardBody, { className: 'twinbox-stack' }, note && h('p', null, note), pair.name && pair.report && result(pair)));
  }));
}

export function ChangedRows() {
  const { result: changed } = useRows('changed-rows', { limit: String(SHOWN) }, 10);
  const total = changed?.total ?? 0;
  return changed && total > 0 && h(ui.Card, { isCompact: true, className: 'twinbox-card', 'data-health': 'needs repair' },
    h(ui.CardHeader, { actions: { actions: link('operations', { run: 'changed-rows' }, 'List all'), hasNoOffset: true } },
      h(ui.CardTitle, { component: 'h2' }, `${plural(total, 'changed row')} ${total === 1 ? 'was' : 'were'} not emitted`),
      h('small', null, 'An event_key was used again with another payload, due time or attributes, which had no effect')),
    h(ui.CardBody, { className: 'twinbox-stack' },
      h('p', { className: 'twinbox-row twinbox-keys' },
        changed.rows.map((row) => h('span', { key: row.id }, eventLink(row.event_key, row.title ?? undefined))), total > SHOWN && `and ${number(total - SHOWN)} more`),
      h('p', null, 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then ',
        link('operations', { run: 'accept-changed' }, 'accept the changed rows'), '.')));
}
