// The form that runs an operation. It shows a dry run, asks for a reason, commits, and then shows the outcome.
import { Console, run, useRows } from './api.js';
import { React, h, ui } from './lib.js';
import { leftOut, loaded, number, plural, problemAlert, rowsTable, stateLabel, storedId, utc, viewOnly } from './parts.js';
import { Reveal } from './reveal.js';

/** @import {Answer, Field, Operation, Result, Values} from './api.js' */

/** @param {Field} field */
const isAskedLast = (field) => field.name === 'reason' && field.defaultValue === null;

/** @type {(field: Field, value: string, set: (value: string) => void, autoFocus?: boolean) => React.ReactNode} */
function input({ name, description, defaultValue }, value, set, autoFocus) {
  const id = `twinbox-${name}`;
  const isRequired = defaultValue === null;
  const props = { id, value, isRequired, autoFocus, required: isRequired, placeholder: defaultValue ?? '', 'aria-describedby': `${id}-help` };
  return h(ui.FormGroup, { key: name, fieldId: id, isRequired, label: name[0].toUpperCase() + name.slice(1).replaceAll('_', ' ') },
    // Use a text area for ids and responses, because a single-line input would join pasted lines.
    name === 'ids' || name === 'answer'
      ? h(ui.TextArea, { ...props, rows: 2, resizeOrientation: 'vertical', onChange: (_, text) => set(text) })
      : h(ui.TextInput, { ...props, onChange: (_, text) => set(text) }),
    h(ui.FormHelperText, null, h(ui.HelperText, { id: `${id}-help` }, h(ui.HelperTextItem, null, description))));
}

/** @type {(submit: () => void, ...children: React.ReactNode[]) => React.ReactNode} */
const form = (submit, ...children) => h(ui.Form, {
  noValidate: false,
  isWidthLimited: true,
  onSubmit: (event) => {
    event.preventDefault();
    submit();
  },
}, ...children);

/** @param {string} operation */
export const idsField = (operation) => (operation === 'call-answer' ? 'id' : 'ids');

/** @type {(operation: string, ids: string) => string} */
const spelled = (operation, ids) => (/^(inbox|call)-/.test(operation) ? ids.split(',').map(storedId).join(',') : ids);

/** @param {Result} result */
const notes = (result) => result.notes.map((note, i) => h(ui.Alert, { key: i, variant: 'warning', isInline: true, isPlain: true, title: note }));

/** @param {Result} result */
const figures = ({ rows }) => rows.length === 1 && Object.values(rows[0]).every((value) => typeof value === 'number')
  && Object.entries(rows[0]).map(([name, value]) => `${number(value)} ${name.replaceAll('_', ' ')}`).join(', ');

/** @type {(operation: Operation, result: Result, committed?: boolean) => string} */
function summary(operation, result, committed) {
  const retried = operation.builtIn ? result.rows[0]?.requested : undefined;
  return retried === undefined
    ? [committed ? 'Committed' : 'Dry run', figures(result)].filter(Boolean).join(': ')
    : `${plural(retried, 'message')} ${committed ? 'will' : 'would'} be tried again.`;
}

/** @type {Record<string, import('./parts.js').Cell>} */
const REJECTED = {
  'Event key': (row) => row.event_key,
  Reason: (row) => row.reason,
  'Last seen': (row) => utc(row.last_seen_at),
  Watermark: (row) => utc(row.watermark ?? ''),
  Row: (row) => h('div', { key: row.id }, h('code', { className: 'twinbox-name' }, row.id), h(Reveal, { id: row.id, what: 'the row' })),
};

/** @type {(result: Result, operation: Operation) => React.ReactNode} */
const rows = (result, { builtIn, name }) => (result.rows.length
  ? rowsTable('Result', result.rows, builtIn && name === 'produce-rejects' ? REJECTED : undefined)
  : h('p', { className: 'twinbox-subtle' }, 'No rows.'));

/**
 * @param {{operation: Operation, consumer: string, initial?: Values, given?: Values, danger?: boolean, brief?: boolean, action?: (count: number) => string, close?: () => void, done?: () => void}} props
 *   `initial` fills in fields that the user can still edit. Only dialogs pass the other optional props.
 *   `given` presets fields and hides their inputs, and `brief` hides the result's rows.
 */
export function OperationForm({ operation, consumer, initial, given = {}, danger, brief, action, close, done }) {
  const { processes, changed } = React.useContext(Console);
  const fields = operation.fields.filter((field) => !(field.name in given) && !isAskedLast(field));
  const reasonField = operation.fields.find(isAskedLast);
  const [values, setValues] = React.useState({ ...initial, ...given });
  const [reason, setReason] = React.useState('');
  const [busy, setBusy] = React.useState(false);
  const [answer, setAnswer] = React.useState(/** @type {Answer & {values?: Values, committed?: boolean}} */ ({}));

  /** @type {(all: Values, commit: boolean) => Promise<void>} */
  async function send(all, commit) {
    setBusy(true);
    const next = await run(processes, operation.name, all, { consumer, commit });
    setAnswer({ ...next, values, committed: commit });
    setBusy(false);
    if (commit) changed();
    if (commit && next.result) done?.();
  }
  const dryRun = () => send(reasonField ? { ...values, reason: 'dry run' } : values, false);
  const startsAtOnce = Boolean(close) && fields.length === 0 && !operation.refused;
  React.useEffect(() => {
    if (startsAtOnce) dryRun();
  }, []);

  // Editing a field discards the dry run's result, which hides the commit button until the next dry run.
  const { result, problem, committed } = answer.values === values ? answer : /** @type {typeof answer} */ ({});
  function commit() {
    // Commit only the ids that the dry run showed, even if more messages have failed since. The exception is inbox-assign-key, whose audit
    // record mixes message keys with the ids.
    /** @type {Values} */
    const same = result?.repair && operation.name !== 'inbox-assign-key' ? { [idsField(operation.name)]: spelled(operation.name, result.repair.ids) } : {};
    send({ ...values, ...same, ...(reasonField && { reason }) }, true);
  }
  const changesNothing = result?.rows.length === 1 && Object.values(result.rows[0]).every((value) => value === 0);
  const asks = result?.changed && !committed && !changesNothing;
  const planned = result && action?.(Object.values(result.rows[0])[0]);
  const closeButton = close && h(ui.Button, { variant: committed ? 'secondary' : 'link', autoFocus: committed, onClick: close }, asks ? 'Cancel' : 'Close');
  if (operation.refused) return h(React.Fragment, null, viewOnly(), h('div', null, closeButton));

  return h(React.Fragment, null,
    !(close && committed && result) && (!startsAtOnce || problem) && form(dryRun,
      fields.map((field) => input(field, values[field.name] ?? '', (value) => setValues({ ...values, [field.name]: value }))),
      h('div', null, h(ui.Button, { type: 'submit', variant: asks ? 'secondary' : 'primary', isAriaDisabled: busy }, reasonField ? 'Dry run' : 'Run'))),
    busy && !result && h(ui.Spinner, { size: 'lg', 'aria-label': 'Running' }),
    problemAlert(problem),
    result && h(React.Fragment, null,
      (result.changed || reasonField) && h(ui.Alert, {
        variant: committed && !result.repair ? 'success' : 'info', isInline: true, isLiveRegion: true,
        title: planned && !committed
          ? `This would ${planned[0].toLowerCase()}${planned.slice(1)}`
          : summary(operation, result, committed),
      }, !committed && (asks ? 'Nothing has changed yet.' : 'There is nothing to commit.')),
      !brief && !((result.changed || reasonField) && figures(result)) && rows(result, operation),
      leftOut(result),
      notes(result),
      committed && result.repair && h(Outcome, { repair: result.repair.number })),
    asks
      ? form(() => busy || commit(),
        reasonField && input(reasonField, reason, setReason, true),
        h('div', { className: 'twinbox-row' }, h(ui.Button, { type: 'submit', variant: danger ? 'danger' : 'primary', isLoading: busy }, planned ?? 'Commit'), closeButton))
      : closeButton && h('div', null, closeButton));
}

/** @param {{repair: number}} props */
export function Outcome({ repair }) {
  const { changed } = React.useContext(Console);
  const [isFinal, setFinal] = React.useState(false);
  const outcome = useRows('outcome', { repair: String(repair) }, isFinal ? 10 : 1);
  const counts = outcome.result?.rows ?? [];
  const all = counts.reduce((sum, row) => sum + row.count, 0);
  const pending = counts.find((row) => row.outcome === 'pending')?.count ?? 0;
  React.useEffect(() => {
    if (outcome.result && !pending && !isFinal) {
      setFinal(true);
      changed();
    }
  }, [outcome.result]);
  const failed = counts.find((row) => row.outcome === 'failed again');
  if (counts.some((row) => row.run)) {
    return h('div', { className: 'twinbox-stack', role: 'status' }, counts.map((row) => h('p', { key: row.run }, stateLabel(row.outcome), ' ', row.run)));
  }
  const variant = failed ? 'danger' : pending ? undefined : counts.some((row) => row.outcome === 'held back') ? 'warning' : 'success';
  return loaded(outcome, () => all > 0 && h(React.Fragment, null,
    h(ui.Progress, { title: 'Outcome', max: all, value: all - pending, variant, label: `${number(all - pending)} of ${number(all)}`, valueText: `${all - pending} of ${all}` }),
    h('div', { className: 'twinbox-row', role: 'status' },
      counts.map((row) => h('span', { key: row.outcome }, stateLabel(row.outcome, `${number(row.count)} ${row.outcome}`)))),
    failed && h('pre', null, failed.error),
    pending > 0 && h('p', { className: 'twinbox-subtle' }, 'Waiting for consume or dispatch, which continue if you leave this page. The audit trail links to the outcome.')));
}
