// The parts that show a result of reconcile, on the overview's card and in its report. They take the data of the SQL function reconcile_report.
import { React, h } from './lib.js';
import { number, plural, rowsTable } from './parts.js';

/** @import {ReactNode} from 'react' */
/** @import {Row} from './api.js' */

/** @param {string} text which may contain timestamps in ISO format and UTC */
export const times = (text) => text.replace(/T(\d\d:\d\d:\d\d)(\.\d+)?(Z|\+00:00)/g, ' $1 UTC');

/** @param {string | null} text */
const fraction = (text) => (text?.split('.')[1] ?? '').replace(/(?<=..)0+$/, '');

/**
 * Formats an amount as a string without parsing it, because a JavaScript number would lose digits.
 * @type {(text: string, decimals: number) => string}
 */
const amount = (text, decimals) => text.split('.')[0].replace(/\B(?=(\d{3})+$)/g, ',').replace('-', '−')
  + (decimals ? `.${fraction(text).padEnd(decimals, '0')}` : '');

/** @type {(row: Row) => string} returns the name of the field that holds the expected amount */
const source = (row) => ('expected' in row ? 'expected' : 'bigquery');

/** @type {(row: Row, report: Row) => number} returns the most decimals that a row's column has in its currency */
const decimals = (row, report) => Math.max(...[...report.totals, ...report.differences, ...report.left_out]
  .filter((other) => other.column === row.column && other.group?.currency === row.group?.currency)
  .flatMap((other) => [fraction(other[source(other)]).length, fraction(other.postgres).length]));

/** @type {(label: string, rows: Row[], report: Row) => ReactNode} */
function table(label, rows, report) {
  if (rows.length === 0) return null;
  /** @param {string} side */
  const cell = (side) => (/** @type {Row} */ row) => (row[side] ? amount(row[side], decimals(row, report)) : h('span', { className: 'twinbox-subtle' }, 'missing'));
  const names = Object.keys(rows[0].group ?? {});
  return h('div', { className: 'twinbox-amounts' }, h('h3', null, label), rowsTable(label, rows, {
    [[...names, 'column'].join(' · ')]: (row) => h(React.Fragment, null, [...names.map((name) => row.group[name] ?? 'NULL'), row.column].join(' · '),
      row.accepted_in && h('small', null, `Accepted in repair ${row.accepted_in}`)),
    [source(rows[0]) === 'expected' ? 'Expected' : 'BigQuery']: cell(source(rows[0])),
    PostgreSQL: cell('postgres'),
    Difference: (row) => (/[1-9]/.test(row.difference)
      ? h('b', null, row.difference.startsWith('-') ? '' : '+', amount(row.difference, decimals(row, report)))
      : h('span', { className: 'twinbox-subtle' }, 'none')),
  }));
}

/** @param {[string, ReactNode][]} entries */
export const terms = (entries) => h('dl', { className: 'twinbox-terms' },
  entries.map(([term, value]) => value && h('div', { key: term }, h('dt', null, h('small', null, term)), h('dd', null, value))));

/** @type {(report: Row) => [string, ReactNode][]} */
export const scope = ({ name, result, period, groups, differing_groups: differing, left_out_groups: leftOut }) => [
  // Earlier versions have recorded only the time range that they passed to the totals.
  period.text ? ['Period', times(period.text)] : ['Time range, which the totals may exceed', times(`from ${period.from} until ${period.until}`)],
  ['Groups', name && result !== 'failed' && `${number(groups)} compared, ${number(differing)} different${leftOut ? `, ${number(leftOut)} left out` : ''}`]];

/** @type {(report: Row, listed: number) => ReactNode} */
function whatIsMissing({ differences, differences_complete: isComplete, differing_amounts: all }, listed) {
  if (isComplete && listed === differences.length) return null;
  return h('p', { className: 'twinbox-incomplete' }, differences.length === 0
    ? 'The list of differences has been erased. It is kept for 35 days, because groups may name people.'
    : `The list of differences is incomplete. It has the first ${listed} of ${all ? plural(all, 'difference') : 'the differences'}.`);
}

/** @type {(report: Row, limit?: number) => ReactNode} */
export function figures(report, limit) {
  const [differences, leftOut] = [report.differences.slice(0, limit), report.left_out.slice(0, limit)];
  const leftOutGroups = new Set(leftOut.map((/** @type {Row} */ row) => JSON.stringify(row.group))).size;
  return h(React.Fragment, null,
    report.reason && h('p', null, report.reason),
    table(report.left_out_groups ? 'Totals, without the groups that were left out' : 'Totals', report.totals, report),
    report.acceptances.length > 0 && h('div', { className: 'twinbox-accepted' }, h('h3', null, 'Accepted'), rowsTable('Accepted', report.acceptances, {
      Repair: (row) => row.repair, By: (row) => row.who, When: (row) => h('time', null, times(row.at)), Reason: (row) => row.reason,
    })),
    whatIsMissing(report, differences.length),
    table('Differences', differences, report),
    leftOutGroups < report.left_out_groups
      && h('p', { className: 'twinbox-incomplete' }, `Only ${leftOutGroups} of the ${plural(report.left_out_groups, 'group')} that were left out are listed.`),
    table('Left out, because their newest rows may have been in flight', leftOut, report));
}
