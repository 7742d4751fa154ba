// Components and formatting functions that several views share.
import { React, h, router, table, ui } from './lib.js';

/** @import {ReactNode} from 'react' */
/** @import {Answer, Problem, Result, Row} from './api.js' */

const TIME = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(\.\d+)?\+00(:00)?$/;

/** @param {number} value */
export const number = (value) => value.toLocaleString('en', { maximumFractionDigits: 20 });

/** @type {(count: number, noun: string) => string} */
export const plural = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;

/** @param {string} time a timestamp in PostgreSQL's text format */
export const utc = (time) => time.replace(TIME, '$1 $2 UTC');

/** @param {string} time */
export function age(time) {
  const seconds = Math.max(0, (Date.now() - Date.parse(time.replace(TIME, '$1T$2Z'))) / 1000);
  /** @type {[number, string][]} */
  const units = [[86400, 'days'], [3600, 'h'], [60, 'min']];
  const [size, unit] = units.find(([length]) => seconds >= 2 * length) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** @param {string | null} time */
export const ago = (time) => time && h('time', { title: utc(time) }, `${age(time)} ago`);

/** @type {(view: string, query: Record<string, string>, ...text: ReactNode[]) => ReactNode} */
export const link = (view, query, ...text) => h(router.Link, { to: `/twinbox/${view}?${new URLSearchParams(query)}` }, ...text);

/** @type {(id: string, name?: string) => ReactNode} */
export const eventLink = (id, name = id) => link('events', { for: id }, h('code', { className: name.length > 40 ? 'twinbox-key' : 'twinbox-name' }, name));

/** @param {string} text */
export const errorText = (text) => h('code', { className: 'twinbox-error' }, text);

/** @type {[RegExp, 'danger' | 'warning' | 'success'][]} */
const STATUS = [[/^(dead|failed again|needs repair|different|overdue|interrupted)/, 'danger'], [/^(failing|held back|delayed|failed|nothing compared|expired)/, 'warning'], [/^(applied|published|ok|balanced|succeeded)$/, 'success']];

/** @type {(state: string, text?: string) => ReactNode} */
export const stateLabel = (state, text = state) => h(ui.Label, { status: STATUS.find(([states]) => states.test(state))?.[1] }, text);

/** @type {(title: string, text: ReactNode, status?: 'success') => ReactNode} */
export const empty = (title, text, status) =>
  h(ui.EmptyState, { titleText: title, headingLevel: 'h2', status }, h(ui.EmptyStateBody, null, text));

/** Renders the notice that a read-only user sees in place of a button. */
export const viewOnly = () => h(ui.Alert, { variant: 'info', isInline: true, isPlain: true, title: 'You have read-only access. Ask an operator to do this.' });

/** @type {(problem?: Problem, more?: ReactNode) => ReactNode} */
export const problemAlert = (problem, more) =>
  problem && h(ui.Alert, { variant: 'danger', isInline: true, isLiveRegion: true, title: problem.title }, h('p', { className: 'twinbox-problem' }, problem.text), more);

/**
 * Renders a spinner until the response arrives, and then the result. After an error, the previous rows are shown dimmed.
 * @type {(answer: Answer, show: (result: Result) => ReactNode) => ReactNode}
 */
export const loaded = ({ result, problem, at }, show) => h(React.Fragment, null,
  problemAlert(problem, at && h('p', null, `The data below is from ${at.toISOString().slice(11, 19)} UTC. The page keeps trying.`)),
  result
    ? h('div', { className: `twinbox-stack ${problem ? 'twinbox-stale' : ''}` }, show(result))
    : !problem && h(ui.Bullseye, null, h(ui.Spinner, { size: 'lg', 'aria-label': 'Loading' })));

/** @param {Result} result */
export const leftOut = ({ rows, total }) =>
  total !== null && total > rows.length && h('p', { className: 'twinbox-subtle' }, `Showing ${number(rows.length)} of ${number(total)}.`);

/** @param {unknown} value */
function cell(value) {
  const text = value && typeof value === 'object' ? JSON.stringify(value) : String(value ?? '');
  return h('span', { className: text.length > 40 ? 'twinbox-long' : 'twinbox-name' }, utc(text));
}

/**
 * @typedef {(row: Row) => ReactNode} Cell
 * @param {string} label
 * @param {Row[]} rows
 * @param {Record<string, Cell>} [columns] cell renderers by heading (default: one for each field). Empty columns are hidden
 */
export function rowsTable(label, rows, columns) {
  /** @type {[string, Cell][]} */
  const shown = columns
    ? Object.entries(columns).filter(([, show]) => rows.some(show))
    : Object.keys(rows[0]).filter((name) => rows.length === 1 || rows.some((row) => row[name] !== null)).map((name) => [name, (row) => cell(row[name])]);
  return h('div', { className: 'twinbox-scroll', tabIndex: 0, role: 'region', 'aria-label': label },
    h(table.Table, { variant: 'compact', gridBreakPoint: '', 'aria-label': label },
      h(table.Thead, null, h(table.Tr, null, shown.map(([name]) => h(table.Th, { key: name, modifier: 'nowrap' }, name)))),
      h(table.Tbody, null, rows.map((row, i) =>
        h(table.Tr, { key: i }, shown.map(([name, show]) => h(table.Td, { key: name }, show(row))))))));
}
