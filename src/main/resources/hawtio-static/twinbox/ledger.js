// The overview's cards that show whether each ledger balances, and which changed rows were not emitted.
import { useRows } from './api.js';
import { React, h, ui } from './lib.js';
import { ago, errorText, eventLink, link, loaded, number, plural, rowsTable, stateLabel } from './parts.js';

/** @import {ReactNode} from 'react' */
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

/** @param {string} time a timestamp in PostgreSQL's text format */
const minute = (time) => time.slice(0, 16).replace(' 00:00', '');

/** @param {string | null} text */
const fraction = (text) => (text?.split('.')[1] ?? '').replace(/(?<=..)0+$/, '');

/**
 * Formats an amount as a string without parsing it, because a JavaScript number would lose digits.
 * @type {(text: string, decimals: number) => string}
 */
const amount = (text, decimals) => text.split('.')[0].replace(/\B(?=(\d{3})+$)/g, ',').replace('-', '−')
  + (decimals ? `.${fraction(text).padEnd(decimals, '0')}` : '');

/** @type {(row: Row) => string} returns the name of the column that holds the expected amount */
const source = (row) => ('expected' in row ? 'expected' : 'bigquery');

/** @type {(row: Row, side: string, all: Row[]) => string} formats an amount with the most decimals that its column has */
const aligned = (row, side, all) => amount(row[side], Math.max(
  ...all.filter(({ column }) => column === row.column).flatMap((other) => [fraction(other[source(other)]).length, fraction(other.postgres).length])));

/** @type {(row: Row, all: Row[]) => string} */
const groupName = (row, all) =>
  [...Object.values(row.group ?? {}).map((value) => value ?? 'NULL'), ...(all.some(({ column }) => column !== 'total') ? [row.column] : [])].join(' · ');

/** @type {(label: string, rows: Row[], all: Row[]) => ReactNode} */
function amounts(label, rows, all) {
  /** @param {string} side */
  const cell = (side) => (/** @type {Row} */ row) => (row[side] ? aligned(row, side, all) : h('span', { className: 'twinbox-subtle' }, 'missing'));
  return rows.length > 0 && h('div', { className: 'twinbox-amounts' }, rowsTable(label, rows, {
    [label]: (row) => h('span', { title: Object.keys(row.group ?? {}).join(' · ') }, groupName(row, all) || 'All groups'),
    [source(rows[0]) === 'expected' ? 'Expected' : 'BigQuery']: cell(source(rows[0])),
    PostgreSQL: cell('postgres'),
    Difference: (row) => (/[1-9]/.test(row.difference)
      ? h('b', null, row.difference.startsWith('-') ? '' : '+', aligned(row, 'difference', all))
      : h('span', { className: 'twinbox-subtle' }, 'none')),
  }));
}

/** @param {[string, ReactNode][]} entries */
const terms = (entries) => h('dl', { className: 'twinbox-terms' },
  entries.map(([term, value]) => value && h('div', { key: term }, h('dt', null, h('small', null, term)), h('dd', null, value))));

/** @param {Row} pair */
const span = (pair) => `${minute(pair.since)} until ${minute(pair.until)} UTC`;

/** @param {Row} pair */
function balance(pair) {
  /** @type {Row[]} */
  const totals = JSON.parse(pair.totals);
  return h(React.Fragment, null,
    terms(totals.map((row) => [`${groupName(row, totals) || 'Total'} on both sides`,
      h('b', { className: 'twinbox-figure' }, aligned(row, row.postgres ? 'postgres' : source(row), totals))])),
    terms([['Last balanced', ago(pair.checked_at)], ['Time range', span(pair)], ['Groups', number(pair.groups)]]),
    pair.reason && h('p', null, pair.reason));
}

/** @param {Row} pair */
function difference(pair) {
  /** @type {Row[][]} */
  const [totals, examples] = [JSON.parse(pair.totals), JSON.parse(pair.examples).slice(0, SHOWN)];
  return h(React.Fragment, null,
    terms([['Compared', ago(pair.checked_at)], ['Time range', span(pair)], ['Groups', `${number(pair.differing)} of ${number(pair.groups)} differ`],
      ['Last balanced', ago(pair.balanced_at) ?? 'never']]),
    pair.reason && h('p', null, pair.reason),
    amounts('Total', totals, [...totals, ...examples]),
    amounts(pair.differing > SHOWN ? 'First groups that differ' : 'Groups that differ', examples, [...totals, ...examples]),
    h('p', { className: 'twinbox-subtle' },
      h('code', null, 'reconcile FOLDER --csv=FILE'), ' lists the differences that are safe to correct by hand. Correct no others: a missing event may still be applied, and would then count twice. To clear this warning, run reconcile again for this whole time range, or ',
      link('operations', { run: 'reconcile-accept', consumer: pair.consumer, name: pair.name }, 'accept them'), '.'));
}

/** @param {Row} pair */
function whyNone({ state, later_at: at, later_result: result, later_reason: reason, unconfirmed_since: nightly }) {
  if (at) return h(React.Fragment, null, 'The last run, ', ago(at), `, had no final result (${result}).`, reason && errorText(reason));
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
    const actions = h(React.Fragment, null, link('operations', { run: 'reconcile-results' }, 'All results'), stateLabel(pair.name ? pair.state : fact?.health ?? 'ok'));
    return h(ui.Card, { key: name, isCompact: true, className: 'twinbox-card', 'data-health': fact?.health ?? 'ok' },
      h(ui.CardHeader, { actions: { actions, hasNoOffset: true } },
        h(ui.CardTitle, { component: 'h2' }, `${name} ${title(pair, fact)}`),
        h('small', null, pair.unconfirmed_since || !pair.name ? 'Compared every night' : 'Compared on demand')),
      h(ui.CardBody, { className: 'twinbox-stack' }, note && h('p', null, note), pair.name && pair.checked_at && (pair.state === 'different' ? difference : balance)(pair)));
  }));
}

export function ChangedRows() {
  const { result } = useRows('changed-rows', { limit: String(SHOWN) }, 10);
  const total = result?.total ?? 0;
  return result && total > 0 && h(ui.Card, { isCompact: true, className: 'twinbox-card', 'data-health': 'needs repair' },
    h(ui.CardHeader, { actions: { actions: link('operations', { run: 'changed-rows' }, 'List all'), hasNoOffset: true } },
      h(ui.CardTitle, { component: 'h2' }, `${plural(total, 'changed row')} ${total === 1 ? 'was' : 'were'} not emitted`),
      h('small', null, 'An event_key was used again with another payload or due time, which had no effect')),
    h(ui.CardBody, { className: 'twinbox-stack' },
      h('p', { className: 'twinbox-row twinbox-keys' },
        result.rows.map((row) => h('span', { key: row.id }, eventLink(row.event_key))), total > SHOWN && `and ${number(total - SHOWN)} more`),
      h('p', null, 'An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then ',
        link('operations', { run: 'accept-changed' }, 'accept the changed rows'), '.')));
}
